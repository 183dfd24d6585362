#include "cli/common/complain.h"

#include <iostream>

#include "core/base/concat.h"

namespace jfs::cli {
namespace {

std::string_view typed_command;
thread_local std::string last_complaint;

}  // namespace

void NameCommand(std::string_view static_name) { typed_command = static_name; }

bool Confirm(std::string_view command, std::string_view warning) {
  std::cout << warning << " Type yes to continue: " << std::flush;
  std::string answer;
  std::getline(std::cin, answer);
  if (answer != "yes") Complain(command, "nothing was done");
  return answer == "yes";
}

void Complain(std::string_view command, std::string_view text) {
  last_complaint = text;
  std::cout.flush();
  std::cerr << (typed_command.empty() ? command : typed_command) << ": " << text << std::endl;
}

std::string LastComplaint() { return last_complaint; }

int Fail(std::string_view command, std::string_view text, int code) {
  Complain(command, text);
  return code;
}

int Fail(std::string_view command, const absl::Status& why, int code) {
  return Fail(command, ToStd(why.message()), code);
}

}  // namespace jfs::cli
