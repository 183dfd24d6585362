#include "cli/import/import_progress.h"

#include <chrono>
#include <utility>

#include "absl/strings/str_format.h"

#include "net/event_loop.h"

namespace jfs::cli {
namespace {

constexpr double kMegabyte = 1e6;

// Adds up the entries in advance, for the progress bar.
class Census : public WalkVisitor {
 public:
  explicit Census(const std::atomic<bool>* stop) : stop_(stop) {}
  void EnterDirectory(const LocalEntry&) override { ++found_.entries; }
  void LeaveDirectory() override {}
  void File(const LocalEntry& file) override {
    ++found_.entries;
    found_.bytes += file.bytes;
  }
  void Skip(const std::string&, std::string_view) override {}
  void Trouble(const std::string&, const absl::Status&) override {}
  bool Stopped() override { return stop_->load(std::memory_order_relaxed); }
  const ImportProgress::Amounts& found() const { return found_; }

 private:
  const std::atomic<bool>* const stop_;
  ImportProgress::Amounts found_;
};

}  // namespace

ImportProgress::ImportProgress(const std::string& source, const WalkOptions& walk, Measure measure,
                               std::function<Amounts()> done)
    : measure_(measure), done_(std::move(done)), begun_(net::EventLoop::Now()) {
  if (line_.terminal()) {
    census_thread_ = std::thread([this, source, walk] {
      Census census(&ended_);
      if (!Walk(source, walk, &census).ok() || ended_) return;
      total_ = measure_ == Measure::kBytes ? census.found().bytes : census.found().entries;
    });
  }
  thread_ = std::thread([this] { Run(); });
}

ImportProgress::~ImportProgress() {
  {
    const std::lock_guard lock(mutex_);
    ended_ = true;
    wake_.notify_all();
  }
  thread_.join();
  if (census_thread_.joinable()) census_thread_.join();
}

void ImportProgress::Run() {
  // Names are imported in seconds, contents in hours.
  const int log_pause = measure_ == Measure::kBytes ? 10'000 : 2000;
  const auto pause = std::chrono::milliseconds(line_.terminal() ? 200 : log_pause);
  std::unique_lock lock(mutex_);
  while (!wake_.wait_for(lock, pause, [this] { return ended_.load(); })) Show();
}

void ImportProgress::Show() {
  const Amounts done = done_();
  const double seconds = static_cast<double>(net::EventLoop::Now() - begun_) / kSecond;
  const double megabytes = static_cast<double>(done.bytes) / kMegabyte;
  const std::string text =
      measure_ == Measure::kBytes
          ? absl::StrFormat("%u entries, %.1f MB, %.1f MB/s, %.0f s", done.entries, megabytes,
                            megabytes / seconds, seconds)
          : absl::StrFormat("%u entries, %.0f/s, %.1f s", done.entries,
                            static_cast<double>(done.entries) / seconds, seconds);
  line_.Show(text, measure_ == Measure::kBytes ? done.bytes : done.entries, total_);
}

}  // namespace jfs::cli
