#include "fault_injector.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/fakes/base/fake_clock.h"

namespace bookstore::faults {
namespace {

using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::StartsWith;

constexpr char kOrder[] = "ord_01J0000000000000000000000A";

std::string frame(uint8_t type, uint32_t stream, const std::string& content, bool last = false) {
  std::string bytes = {0,
                       0,
                       static_cast<char>(content.size()),
                       static_cast<char>(type),
                       static_cast<char>(last ? 1 : 0),
                       0,
                       0,
                       0,
                       static_cast<char>(stream)};
  return bytes + content;
}

TEST(FrameParser, ReassemblesFramesFromSingleBytes) {
  const std::string preface(24, 'p');
  const std::string sent = preface + frame(4, 0, "settings") + frame(0, 3, "data", true);
  Frames frames(/*from_client=*/true);
  std::vector<Frame> all;
  for (const char byte : sent) {
    for (Frame& each : frames.add(std::string(1, byte))) all.push_back(std::move(each));
  }
  ASSERT_EQ(all.size(), 3u);
  EXPECT_EQ(all[0].bytes + all[1].bytes + all[2].bytes, sent);
  EXPECT_FALSE(all[1].of_call());
  EXPECT_EQ(all[2].stream, 3u);
  EXPECT_TRUE(all[2].ends_stream);
}

class SpoilerTest : public ::testing::Test {
 protected:
  // Sends the claim query, from which the injector takes the order id.
  SpoilerTest() {
    spoiler_.expect("ada@example.org");
    say("orchestrator", "postgres", 1, std::string("INSERT ") + kOrder + " ada@example.org");
  }
  // Returns the forwarded bytes, followed by "|" if the connection is reset.
  std::string say(const std::string& from, const std::string& to, uint64_t connection,
                  std::string bytes, bool answer = false) {
    const bool goes_on = spoiler_.pass({connection, {from, to}, answer}, bytes);
    return goes_on ? bytes : bytes + "|";
  }
  std::string ask(const std::string& text) {
    const std::string preface = std::exchange(preface_, "");
    return say("orchestrator", "fraud", 2, preface + frame(0, 1, text, true));
  }
  std::string answer(uint32_t stream = 1) {
    return say("fraud", "orchestrator", 2, frame(0, stream, "reply", true), /*is_response=*/true);
  }

  base::FakeClock clock_;
  Spoiler spoiler_{clock_};
  std::string preface_ = std::string(24, 'p');
  int strikes_ = 0;
};

TEST_F(SpoilerTest, ErrorsAffectOnlyTargetResponses) {
  spoiler_.begin({"fraud", "orch"}, Spoiler::Way::kErrors);
  EXPECT_THAT(ask("score"), EndsWith("score"));
  EXPECT_THAT(answer(), HasSubstr("grpc-status"));
  spoiler_.begin({"fraud", "executor"}, Spoiler::Way::kErrors);
  EXPECT_THAT(answer(), EndsWith("reply")) << "response to a different caller";
  spoiler_.end();
  EXPECT_THAT(answer(), EndsWith("reply"));
}

TEST_F(SpoilerTest, TruncatesFirstResponseForTrackedOrder) {
  spoiler_.begin({"fraud", ""}, Spoiler::Way::kCutAnswer);
  ask("another order");
  EXPECT_THAT(answer(), EndsWith("reply"));
  ask(kOrder);
  EXPECT_THAT(answer(/*stream=*/3), EndsWith("reply")) << "response on a different stream";
  EXPECT_EQ(answer().size(), frame(0, 1, "reply").size() / 2 + 1);
  ask(kOrder);
  EXPECT_THAT(answer(), EndsWith("reply")) << "only the first response is truncated";
}

TEST_F(SpoilerTest, TriggerFiresOnceOnRequestOrResponse) {
  const auto strike = [this] { ++strikes_; };
  spoiler_.begin({"fraud", ""}, Spoiler::Way::kStrikeAtRequest, strike);
  EXPECT_EQ(ask(kOrder), "|");
  EXPECT_EQ(strikes_, 1);
  spoiler_.begin({"fraud", ""}, Spoiler::Way::kStrikeAtAnswer, strike);
  EXPECT_THAT(ask(kOrder), EndsWith(kOrder));
  EXPECT_EQ(strikes_, 1);
  EXPECT_EQ(answer(), "|");
  EXPECT_EQ(strikes_, 2);
}

TEST_F(SpoilerTest, DatabaseOutageEndsAfterDuration) {
  spoiler_.begin({"postgres", ""}, Spoiler::Way::kErrors);
  EXPECT_THAT(say("postgres", "", 1, "ready", true), StartsWith("E"));
  spoiler_.be_gone(500);
  EXPECT_EQ(say("", "postgres", 3, "hello"), "|");
  clock_.advance(500);
  EXPECT_EQ(say("", "postgres", 3, "hello"), "hello");
}

}  // namespace
}  // namespace bookstore::faults
