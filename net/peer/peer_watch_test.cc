#include "net/peer/peer_watch.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace jfs::net {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr Micros kStart(1000 * kSecond);
const node::PeerHello kHello = {.from = NodeId(3), .incarnation = Incarnation(7)};

TEST(PeerWatch, TellsOfAnotherDiskForAWhile) {
  PeerWatch watch;
  watch.NoteHello(kHello, "a", kStart);
  watch.NoteHello(kHello, "b", kStart);
  EXPECT_THAT(watch.Describe(kStart), IsEmpty());
  watch.NoteHello({.from = NodeId(3), .incarnation = Incarnation(9)}, "c", kStart);
  EXPECT_THAT(watch.Describe(kStart),
              ElementsAre(HasSubstr("Master 3 came with another disk, from c")));
  EXPECT_THAT(watch.Describe(kStart + PeerWatch::kMemory), IsEmpty());
}

TEST(PeerWatch, RareReplacementsAreNoRivals) {
  PeerWatch watch;
  for (Duration at = 0; at < 600 * kSecond; at += 60 * kSecond) {
    EXPECT_TRUE(watch.AdmitReplacement(kHello, "a", "a", kStart + at));
  }
  EXPECT_THAT(watch.Describe(kStart + 600 * kSecond), IsEmpty());
}

TEST(PeerWatch, RivalsTakeSlowTurns) {
  PeerWatch watch;
  int admitted = 0;
  for (Duration at = 0; at < 10 * PeerWatch::kTurn; at += 100 * kMillisecond) {
    admitted += watch.AdmitReplacement(kHello, "a", "b", kStart + at);
  }
  EXPECT_EQ(admitted, 3 + 9);
  EXPECT_THAT(watch.Describe(kStart + 60 * kSecond),
              ElementsAre(HasSubstr("they are master 3, from b and from a")));
}

}  // namespace
}  // namespace jfs::net
