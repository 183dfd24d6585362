#include "storage/ranger/json_field.h"

#include <algorithm>

#include "absl/strings/ascii.h"

#include "core/base/concat.h"

namespace jfs::ranger {
namespace {

// Finds a syntax error without an exception, which the master's release build lacks.
struct ErrorFinder : nlohmann::detail::json_sax_acceptor<nlohmann::json> {
  bool parse_error(size_t position, const std::string& /*token*/,
                   const nlohmann::json::exception& /*error*/) {
    bytes_read = position;
    return false;
  }

  size_t bytes_read = 0;
};

}  // namespace

absl::StatusOr<nlohmann::json> ParseDocument(std::string_view text) {
  // A policy has about 80. Each takes up to 200 bytes in memory.
  constexpr int64_t kMaxValues = 4'000'000;
  const auto begins_value = [](char c) { return c == ',' || c == '[' || c == '{'; };
  if (std::ranges::count_if(text, begins_value) > kMaxValues)
    return absl::InvalidArgumentError(Concat("it has more than ", kMaxValues, " values"));
  nlohmann::json document = nlohmann::json::parse(text, nullptr, /*allow_exceptions=*/false);
  if (document.is_object()) return document;
  ErrorFinder finder;
  if (nlohmann::json::sax_parse(text, &finder))
    return absl::InvalidArgumentError("it is not a JSON object");
  const std::string_view before = text.substr(0, finder.bytes_read - 1);
  return absl::InvalidArgumentError(Concat("it has invalid JSON in line ",
                                           1 + std::ranges::count(before, '\n'), ", column ",
                                           before.size() - before.rfind('\n')));
}

bool JsonField::Expect(bool has_type, const char* type) const {
  if (present() && !has_type)
    error_->Update(
        absl::InvalidArgumentError(Concat("'", name_.substr(0, 100), "' is not ", type)));
  return has_type;
}

JsonField JsonField::operator[](const char* key) const {
  if (!Expect(present() && value_->is_object(), "an object")) return {nullptr, key, error_};
  const auto found = value_->find(key);
  return {found == value_->end() ? nullptr : &*found, key, error_};
}

std::vector<JsonField> JsonField::Elements() const {
  std::vector<JsonField> elements;
  if (!Expect(present() && value_->is_array(), "a list")) return elements;
  if (!Expect(std::ranges::none_of(*value_, &nlohmann::json::is_null), "a list without null"))
    return elements;
  for (const nlohmann::json& element : *value_) elements.emplace_back(&element, name_, error_);
  return elements;
}

std::vector<std::pair<std::string, JsonField>> JsonField::Members() const {
  std::vector<std::pair<std::string, JsonField>> members;
  if (!Expect(present() && value_->is_object(), "an object")) return members;
  for (const auto& [key, value] : value_->get_ref<const nlohmann::json::object_t&>())
    members.emplace_back(key, JsonField(&value, key, error_));
  return members;
}

std::string JsonField::Text(std::string_view absent) const {
  return Expect(present() && value_->is_string(), "a string") ? value_->get<std::string>()
                                                              : std::string(absent);
}

std::vector<std::string> JsonField::Texts() const {
  std::vector<std::string> texts;
  for (const JsonField& element : Elements()) texts.push_back(element.Text());
  return texts;
}

bool JsonField::Flag(bool absent) const {
  if (present() && value_->is_boolean()) return value_->get<bool>();
  const std::string word = present() && value_->is_string() ? absl::AsciiStrToLower(Text()) : "";
  return Expect(word == "true" || word == "false", "true or false") ? word == "true" : absent;
}

int64_t JsonField::Number(int64_t absent) const {
  return Expect(present() && value_->is_number_integer(), "an integer") ? value_->get<int64_t>()
                                                                        : absent;
}

}  // namespace jfs::ranger
