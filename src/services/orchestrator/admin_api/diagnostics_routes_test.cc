#include "orchestrator/admin_api/diagnostics_routes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>
#include <set>

#include "json/json.h"
#include "orchestrator/admin_api/breaker_routes.h"
#include "orchestrator/admin_api/status_stream.h"
#include "orchestrator/gateway/openapi.h"
#include "tests/fakes/base/fake_clock.h"

namespace bookstore::orchestrator {
namespace {

using ::testing::ElementsAre;

const ids::OrderId kLoggedOrder{"ord_01J0000000000000000000000A"};

executor_client::MemberStatus member(uint64_t id, uint64_t term, bool is_leader) {
  contracts::executor::StatusReply status;
  status.set_member(id);
  status.set_term(term);
  status.set_leader(is_leader);
  return {"127.0.0.1:7201", status};
}

std::set<std::string> schema_fields(const std::string& schema) {
  std::set<std::string> names;
  const json::Value document =
      json::parse(schemas_text(), {.max_bytes = SIZE_MAX, .max_depth = 32}).value();
  for (const auto& field :
       document.at("components").at("schemas").at(schema).at("properties").as_object()) {
    names.emplace(field.key());
  }
  return names;
}

std::set<std::string> fields(const json::Object& object) {
  std::set<std::string> names;
  for (const auto& field : object) names.emplace(field.key());
  return names;
}

TEST(DiagnosticsRoutes, BreakerJsonIncludesStateAndRecentChanges) {
  constexpr base::WallMs kNow = 1'800'000'000'000;
  rpc::BreakerReport payment{
      .peer = "payment", .name = "payment-2", .address = "127.0.0.1:7105", .changes = {}};
  payment.snapshot.state = resilience::CircuitBreaker::State::kOpen;
  payment.snapshot.probe_in_ms = 400;
  payment.since_ms = kNow - 5'000;
  const resilience::CircuitBreaker::Change trip{
      .to = resilience::CircuitBreaker::State::kOpen, .calls = 20, .failures = 12};
  payment.changes = {{kNow - 3'700'000, trip, "long ago"}, {payment.since_ms, trip, "UNAVAILABLE"}};
  const json::Object object = breaker_json(payment, kNow - 3'600'000, {});
  EXPECT_EQ(fields(object), schema_fields("Breaker"));
  EXPECT_EQ(object.at("name"), "payment-2");
  EXPECT_EQ(object.at("state"), "open");
  EXPECT_EQ(object.at("since").as_string(), base::format_rfc3339(payment.since_ms));
  ASSERT_EQ(object.at("changes").as_array().size(), 1u)
      << "changes older than one hour are omitted";
  EXPECT_EQ(object.at("changes").at(0).at("last_error"), "UNAVAILABLE");
}

TEST(DiagnosticsRoutes, LeaderHistoryKeepsChangesForOneHour) {
  base::FakeClock clock;
  LeaderHistory leaders(clock);
  leaders.record({member(1, 4, true), member(2, 4, false)});
  clock.advance(1'000);
  leaders.record({member(1, 4, true), member(2, 4, false)});
  clock.advance(700);
  leaders.record({member(2, 4, false)});
  clock.advance(300);
  leaders.record({member(1, 4, true), member(2, 5, true)});  // Member 1 is a stale leader.
  const auto changes = leaders.last_hour();
  ASSERT_EQ(changes.size(), 2u);
  EXPECT_EQ(fields(leader_json(changes[0])), schema_fields("LeaderChange"));
  EXPECT_TRUE(leader_json(changes[0]).at("previous_leader").is_null());
  EXPECT_EQ(changes[1].leader, 2u);
  EXPECT_EQ(changes[1].previous_leader, 1u);
  EXPECT_EQ(changes[1].leaderless_ms, 1'000);
  clock.advance(LeaderHistory::kRetentionMs);
  EXPECT_TRUE(leaders.last_hour().empty());
}

TEST(DiagnosticsRoutes, OrderLogIncludesOwnLinesAndConcurrentWarnings) {
  const base::SystemClock clock;
  const base::WallMs now_ms = clock.wall_ms();
  const auto folder =
      std::filesystem::temp_directory_path() / ("order_log." + std::to_string(getpid()));
  std::filesystem::create_directories(folder);
  const auto at = [now_ms](base::DurationMs ago_ms) {
    return base::format_rfc3339(now_ms - ago_ms);
  };
  std::ofstream(folder / "payment.log")
      << "ts=" << at(60'000) << " level=warning service=payment event=database_lost\n"
      << "ts=" << at(5'000) << " level=info service=payment event=listening port=1\n"
      << "ts=" << at(4'000) << " level=warning service=payment event=slow order_id=ord_other\n"
      << "ts=" << at(3'000) << " level=warning service=payment event=database_lost\n"
      << "-- " << at(1'000) << " killed by signal 9 (Killed)\n"
      << "output of a library\n";
  std::ofstream(folder / "executor.log.1")
      << "ts=" << at(2'000)
      << " level=info service=order_executor event=parked order_id=" << kLoggedOrder.value
      << " reason=x\n";
  const auto lines = read_order_log(folder, kLoggedOrder, now_ms - 10'000, now_ms);
  std::filesystem::remove_all(folder);
  std::vector<std::string> events;
  for (const LogLine& line : lines) {
    events.push_back(line.service + " " + line.event);
    EXPECT_EQ(fields(log_line_json(line)), schema_fields("LogLine"));
  }
  EXPECT_THAT(events,
              ElementsAre("payment database_lost", "executor parked", "payment supervisor"));
}

TEST(DiagnosticsRoutes, AttemptJsonIncludesEvents) {
  causality::History history("orchestrator-1");
  history.local("received");
  auto events = causality::decode_bundles(causality::bundle(history.host(), history.take()));
  const json::Object object = attempt_json({1, causality::make_timeline(*events)});
  EXPECT_EQ(fields(object), schema_fields("Attempt"));
  EXPECT_EQ(object.at("events").at(0).at("event"), "received");
}

}  // namespace
}  // namespace bookstore::orchestrator
