#ifndef SIM_CAMPAIGN_STOPWATCH_H_
#define SIM_CAMPAIGN_STOPWATCH_H_

#include <sys/resource.h>

#include <initializer_list>

namespace jfs::sim {

// Measures the CPU time of this process, and of the children that it has waited for. Unlike
// the time on the clock, it hardly depends on what else the machine does.
class Stopwatch {
 public:
  double seconds() const { return ReadSeconds() - begin_; }

 private:
  static double ReadSeconds() {
    double sum = 0;
    for (const auto who : {RUSAGE_SELF, RUSAGE_CHILDREN}) {
      rusage usage = {};
      getrusage(who, &usage);
      for (const timeval& time : {usage.ru_utime, usage.ru_stime}) {
        sum += static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
      }
    }
    return sum;
  }

  double begin_ = ReadSeconds();
};

}  // namespace jfs::sim

#endif  // SIM_CAMPAIGN_STOPWATCH_H_
