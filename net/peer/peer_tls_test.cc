#include "net/peer/peer_tls.h"

#include <sys/stat.h>

#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "net/testing/key_files.h"

namespace jfs::net {
namespace {

using testing::HasSubstr;
using testing::Not;

const std::string kOldKey(32, 'o'), kNewKey(32, 'n');

// Two sessions that have exchanged all they have to say.
struct Pair {
  Pair(const TlsFiles& of_dialler, const TlsFiles& of_acceptor)
      : dials(*LoadTlsKeys(of_dialler), TlsSession::Side::kDials),
        accepts(*LoadTlsKeys(of_acceptor), TlsSession::Side::kAccepts) {
    for (int round = 0; round < 3; ++round) {
      if (accepted.ok()) accepted = accepts.Receive(dials.TakeOutput(), &received);
      if (dialled.ok()) dialled = dials.Receive(accepts.TakeOutput(), &received);
    }
  }
  bool works() const {
    return dialled.ok() && accepted.ok() && dials.established() && accepts.established();
  }

  TlsSession dials, accepts;
  absl::Status dialled, accepted;
  std::string received;
};

class PeerTlsTest : public testing::Test {
 protected:
  TlsFiles Share(const std::string& text) { return {files_.Write(Concat(++written_), text)}; }

  KeyFiles files_;
  int written_ = 0;
};

TEST_F(PeerTlsTest, CarriesBytesUnreadablyAndNoticesAChange) {
  Pair pair(Share(kOldKey), Share(kOldKey + "\r\n"));
  ASSERT_TRUE(pair.works()) << pair.dialled << pair.accepted;
  const std::string text = Concat("/a/secret/name", std::string(100'000, 'x'));
  ASSERT_TRUE(pair.dials.Send(text).ok());
  std::string wire = pair.dials.TakeOutput();
  EXPECT_THAT(wire, Not(HasSubstr("secret")));
  ASSERT_TRUE(pair.accepts.Receive(wire.substr(0, 20'000), &pair.received).ok());
  ASSERT_TRUE(pair.accepts.Receive(wire.substr(20'000), &pair.received).ok());
  EXPECT_TRUE(pair.received == text);
  ASSERT_TRUE(pair.dials.Send("vote").ok());
  wire = pair.dials.TakeOutput();
  wire[6] ^= 1;
  EXPECT_FALSE(pair.accepts.Receive(wire, &pair.received).ok());
  EXPECT_EQ(pair.received.size(), text.size());
}

TEST_F(PeerTlsTest, ALongConnectionChangesItsKey) {
  Pair pair(Share(kOldKey), Share(kOldKey));
  constexpr size_t kRecords = 70'000;
  size_t longer = 0, usual = 0;
  for (size_t i = 0; i < kRecords; ++i) {
    ASSERT_TRUE(pair.dials.Send("x").ok());
    const std::string wire = pair.dials.TakeOutput();
    if (i == 0) usual = wire.size();
    longer += wire.size() > usual;
    ASSERT_TRUE(pair.accepts.Receive(wire, &pair.received).ok());
  }
  EXPECT_EQ(pair.received.size(), kRecords);
  EXPECT_EQ(longer, 1u);
}

TEST_F(PeerTlsTest, TheFirstKeyDialsAndAllAreAccepted) {
  EXPECT_TRUE(Pair(Share(kNewKey + "\n" + kOldKey), Share(kOldKey + "\n" + kNewKey)).works());
  const Pair wrong(Share(kNewKey + "\n" + kOldKey), Share(kOldKey));
  EXPECT_FALSE(wrong.dials.established() || wrong.accepts.established());
  EXPECT_THAT(MessageOf(wrong.accepted), HasSubstr("the same key in namespace.peer.secret-file"));
  EXPECT_THAT(MessageOf(wrong.dialled), HasSubstr("the same key in namespace.peer.secret-file"));
}

TEST_F(PeerTlsTest, ACertificateIsNoSharedKey) {
  EXPECT_FALSE(Pair(Share(kOldKey), files_.Certify("DNS:one")).dials.established());
  EXPECT_FALSE(Pair(files_.Certify("DNS:one"), Share(kOldKey)).accepts.established());
}

TEST_F(PeerTlsTest, CertificatesNameTheirHost) {
  const Pair pair(files_.Certify("DNS:one"), files_.Certify("IP:10.0.0.2"));
  ASSERT_TRUE(pair.works()) << pair.dialled << pair.accepted;
  EXPECT_TRUE(pair.accepts.CheckHost("one").ok());
  EXPECT_FALSE(pair.accepts.CheckHost("two").ok());
  EXPECT_TRUE(pair.dials.CheckHost("10.0.0.2").ok());
  EXPECT_FALSE(pair.dials.CheckHost("10.0.0.1").ok());
  const Pair wide(files_.Certify("DNS:*.example.com"), files_.Certify("DNS:two"));
  EXPECT_FALSE(wide.accepts.CheckHost("one.example.com").ok());
}

TEST_F(PeerTlsTest, BothSidesCheckAuthorityAndDate) {
  const TlsFiles good = files_.Certify("DNS:one"), expired = files_.Certify("DNS:two", "ours", -1);
  TlsFiles foreign = files_.Certify("DNS:two", "theirs");
  foreign.authority = good.authority;
  for (const TlsFiles& bad : {expired, foreign}) {
    EXPECT_FALSE(Pair(good, bad).dials.established());
    EXPECT_FALSE(Pair(bad, good).accepts.established());
  }
  EXPECT_THAT(MessageOf(Pair(expired, good).accepted), HasSubstr("certificate has expired"));
}

TEST_F(PeerTlsTest, WrongFilesAreExplained) {
  const auto explain = [](const TlsFiles& files) { return MessageOf(LoadTlsKeys(files).status()); };
  EXPECT_THAT(explain({"/no/such/file"}), HasSubstr("cannot open /no/such/file"));
  EXPECT_THAT(explain({"/"}), HasSubstr("is not a file"));
  EXPECT_THAT(explain(Share("\n")), HasSubstr("has no key"));
  EXPECT_THAT(explain(Share(kOldKey + "\nhunter2")),
              testing::AllOf(HasSubstr("line 2"), Not(HasSubstr("hunter2"))));
  const TlsFiles readable = Share(kOldKey);
  chmod(readable.secret.c_str(), 0644);
  EXPECT_THAT(explain(readable), HasSubstr("chmod o-rw"));
  TlsFiles mixed = files_.Certify("DNS:one");
  mixed.key = files_.Certify("DNS:two").key;
  EXPECT_THAT(explain(mixed), HasSubstr("is not the key of"));
}

}  // namespace
}  // namespace jfs::net
