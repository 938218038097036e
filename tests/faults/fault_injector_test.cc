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
  FrameParser frames(/*from_client=*/true);
  std::vector<Frame> all;
  for (const char byte : sent) {
    for (Frame& each : frames.add(std::string(1, byte))) all.push_back(std::move(each));
  }
  ASSERT_EQ(all.size(), 3u);
  EXPECT_EQ(all[0].bytes + all[1].bytes + all[2].bytes, sent);
  EXPECT_FALSE(all[1].is_call_frame());
  EXPECT_EQ(all[2].stream, 3u);
  EXPECT_TRUE(all[2].ends_stream);
}

class FaultInjectorTest : public ::testing::Test {
 protected:
  // Sends the claim query, from which the injector takes the order id.
  FaultInjectorTest() {
    injector_.track_shopper("ada@example.org");
    forward_bytes("orchestrator", "postgres", 1,
                  std::string("INSERT ") + kOrder + " ada@example.org");
  }
  // Returns the forwarded bytes, followed by "|" if the connection is reset.
  std::string forward_bytes(const std::string& from, const std::string& to, uint64_t connection,
                            std::string bytes, bool is_response = false) {
    const bool keep_open = injector_.intercept({connection, {from, to}, is_response}, bytes);
    return keep_open ? bytes : bytes + "|";
  }
  std::string send_request(const std::string& text) {
    const std::string preface = std::exchange(preface_, "");
    return forward_bytes("orchestrator", "fraud", 2, preface + frame(0, 1, text, true));
  }
  std::string send_response(uint32_t stream = 1) {
    return forward_bytes("fraud", "orchestrator", 2, frame(0, stream, "reply", true),
                         /*is_response=*/true);
  }

  base::FakeClock clock_;
  FaultInjector injector_{clock_};
  std::string preface_ = std::string(24, 'p');
  int triggers_ = 0;
};

TEST_F(FaultInjectorTest, ErrorsAffectOnlyTargetResponses) {
  injector_.begin({"fraud", "orch"}, FaultInjector::Mode::kErrors);
  EXPECT_THAT(send_request("score"), EndsWith("score"));
  EXPECT_THAT(send_response(), HasSubstr("grpc-status"));
  injector_.begin({"fraud", "executor"}, FaultInjector::Mode::kErrors);
  EXPECT_THAT(send_response(), EndsWith("reply")) << "response to a different caller";
  injector_.end();
  EXPECT_THAT(send_response(), EndsWith("reply"));
}

TEST_F(FaultInjectorTest, TruncatesFirstResponseForTrackedOrder) {
  injector_.begin({"fraud", ""}, FaultInjector::Mode::kTruncateResponse);
  send_request("another order");
  EXPECT_THAT(send_response(), EndsWith("reply"));
  send_request(kOrder);
  EXPECT_THAT(send_response(/*stream=*/3), EndsWith("reply")) << "response on a different stream";
  EXPECT_EQ(send_response().size(), frame(0, 1, "reply").size() / 2 + 1);
  send_request(kOrder);
  EXPECT_THAT(send_response(), EndsWith("reply")) << "only the first response is truncated";
}

TEST_F(FaultInjectorTest, TriggerFiresOnceOnRequestOrResponse) {
  const auto trigger = [this] { ++triggers_; };
  injector_.begin({"fraud", ""}, FaultInjector::Mode::kTriggerOnRequest, trigger);
  EXPECT_EQ(send_request(kOrder), "|");
  EXPECT_EQ(triggers_, 1);
  injector_.begin({"fraud", ""}, FaultInjector::Mode::kTriggerOnResponse, trigger);
  EXPECT_THAT(send_request(kOrder), EndsWith(kOrder));
  EXPECT_EQ(triggers_, 1);
  EXPECT_EQ(send_response(), "|");
  EXPECT_EQ(triggers_, 2);
}

TEST_F(FaultInjectorTest, DatabaseOutageEndsAfterDuration) {
  injector_.begin({"postgres", ""}, FaultInjector::Mode::kErrors);
  EXPECT_THAT(forward_bytes("postgres", "", 1, "ready", true), StartsWith("E"));
  injector_.begin_outage(500);
  EXPECT_EQ(forward_bytes("", "postgres", 3, "hello"), "|");
  clock_.advance(500);
  EXPECT_EQ(forward_bytes("", "postgres", 3, "hello"), "hello");
}

}  // namespace
}  // namespace bookstore::faults
