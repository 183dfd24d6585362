#include "server/master/open_calls.h"

#include <optional>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace jfs::master {
namespace {

using Outcome = node::ClientReply::Outcome;
using testing::ElementsAre;

TEST(OpenCalls, ReadsByAnExpiredLeaseAreNotReady) {
  OpenCalls calls;
  std::vector<Outcome> outcomes;
  const auto note = [&](const node::ClientReply& reply) {
    outcomes.push_back(reply.outcome);
    calls.Add([](const node::ClientReply&) {});
  };
  int asked = 0;
  calls.Answer(Micros(1),
               {{.call = calls.Add(note), .by_lease = true},
                {.call = calls.Add(note)},
                {.call = calls.Add(note), .by_lease = true}},
               [&] { return ++asked > 1; });
  EXPECT_THAT(outcomes, ElementsAre(Outcome::kNotReady, Outcome::kReply, Outcome::kNotReady));
  EXPECT_EQ(calls.size(), 3u) << "those of the callbacks";
}

TEST(OpenCalls, OnlyAnsweredCommandsAreTimed) {
  OpenCalls calls;
  const auto ignore = [](const node::ClientReply&) {};
  const auto command = [&] { return calls.Add(Micros(5), {}, {}, ignore).call; };
  calls.Answer(Micros(9),
               {{.call = command(), .outcome = Outcome::kNotLeader},
                {.call = calls.Add(ns::ReadRequest(), {}, {}, ignore).call}},
               nullptr);
  EXPECT_EQ(calls.write_times().TakeP99(), std::nullopt);
  calls.Answer(Micros(5 + 1900), {{.call = command()}}, nullptr);
  EXPECT_DOUBLE_EQ(calls.write_times().TakeP99().value(), 0.002);
}

class AuthRecorder : public AuditTrail::Host {
 public:
  void Record(const AuditEvent& event) override { auth_service.push_back(event.auth); }

  std::vector<std::string> auth_service;
};

TEST(OpenCalls, InternalCallsAreNeitherAuditedNorTimed) {
  AuthRecorder recorder;
  AuditTrail trail(AuditConfig::Level::kAll, &recorder);
  OpenCalls calls(&trail);
  const auto run = [&](CallContext context) {
    const node::ClientCommand input = calls.Add(Micros(1), {.operation = ns::Delete{"/f", false}},
                                                context, [](const node::ClientReply&) {});
    calls.Answer(Micros(2), {{.call = input.call, .reply = {.value = ns::Truth{true}}}}, nullptr);
  };
  run({.internal = true});
  EXPECT_FALSE(calls.write_times().TakeP99().has_value());
  const rpc::AuthContext auth(
      {.method = rpc::AuthContext::Method::kKerberos, .full_name = "alice@EMR"});
  run({.auth = &auth});
  EXPECT_TRUE(calls.write_times().TakeP99().has_value());
  EXPECT_THAT(recorder.auth_service, ElementsAre(auth.text()));
}

}  // namespace
}  // namespace jfs::master
