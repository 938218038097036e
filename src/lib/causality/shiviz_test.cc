#include "causality/shiviz.h"

#include <gtest/gtest.h>

namespace bookstore::causality {
namespace {

constexpr char kHead[] = "(?<host>\\S*) (?<clock>{.*})\\n(?<event>.*)\n=== (?<trace>.*) ===\n";

std::vector<std::string> errors(const std::string& executions) {
  return read_shiviz(kHead + executions).errors;
}

TEST(Shiviz, ExportRoundTrips) {
  History orchestrator("orchestrator-1"), fraud("fraud");
  fraud.receive("recv Init", orchestrator.send("send Init"));
  orchestrator.receive("recv Init reply", fraud.send("send Init reply"));
  std::vector<Event> events;
  for (const History* history : {&orchestrator, &fraud}) {
    for (Event& event : history->events()) {
      events.push_back(std::move(event));
    }
  }
  const std::string text = shiviz_header() + shiviz_execution("ord_1", make_timeline(events)) +
                           shiviz_execution("ord_2", make_timeline(events));
  EXPECT_TRUE(text.starts_with(kHead)) << text;
  const ShivizLog log = read_shiviz(text);
  EXPECT_EQ(log.errors, std::vector<std::string>());
  ASSERT_EQ(log.executions.size(), 2u);
  EXPECT_EQ(log.executions[0].label, "ord_1");
  ASSERT_EQ(log.executions[0].events.size(), 4u);
  EXPECT_EQ(log.executions[0].events[3].text, "recv Init reply");
}

TEST(Shiviz, ParsesDefaultExpressionWithTextFirst) {
  const ShivizLog log =
      read_shiviz("(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})\n\nhello\na {\"a\": 1}\n");
  EXPECT_EQ(log.errors, std::vector<std::string>());
  EXPECT_EQ(log.executions.at(0).events.at(0).text, "hello");
}

TEST(Shiviz, ReportsLogsThatShivizRejects) {
  const struct {
    const char* what;
    const char* execution;
  } cases[] = {
      {"gap", "=== x ===\na {\"a\":1}\none\na {\"a\":3}\nthree\n"},
      {"repeat", "=== x ===\na {\"a\":1}\none\na {\"a\":1}\nagain\n"},
      {"starts at two", "=== x ===\na {\"a\":2}\ntwo\n"},
      {"own host missing", "=== x ===\na {\"b\":1}\none\nb {\"b\":1}\none\n"},
      {"unknown host", "=== x ===\na {\"a\":1, \"b\":1}\none\n"},
      {"counter out of range", "=== x ===\na {\"a\":1, \"b\":2}\none\nb {\"b\":1}\none\n"},
      {"duplicate label", "=== x ===\na {\"a\":1}\none\n=== x ===\na {\"a\":1}\none\n"},
      {"trailing comma", "=== x ===\na {\"a\":1,}\none\n"},
      {"leading zero", "=== x ===\na {\"a\":01}\none\n"},
      {"space in a host", "=== x ===\na b {\"a\":1}\none\n"},
      {"CRLF", "=== x ===\r\na {\"a\":1}\r\none\r\n"},
      {"no clock", "=== x ===\nhello\nworld\n"},
      {"no execution", ""},
  };
  for (const auto& [what, execution] : cases) EXPECT_FALSE(errors(execution).empty()) << what;
  EXPECT_FALSE(read_shiviz("").errors.empty());
  EXPECT_FALSE(read_shiviz("(?<event>.*)\n\nx\n").errors.empty());
}

TEST(Shiviz, ReportsCausalInconsistencies) {
  EXPECT_FALSE(errors("=== x ===\na {\"a\":1}\none\nb {\"b\":1, \"a\":1}\nrecv\n"
                      "c {\"c\":1, \"b\":1}\nrecv\n")
                   .empty())
      << "a receive did not merge the sender's clock";
  EXPECT_FALSE(
      errors("=== x ===\nb {\"b\":1}\ns\na {\"a\":1, \"b\":1}\none\na {\"a\":2}\ntwo\n").empty())
      << "a clock decreased";
  EXPECT_FALSE(errors("=== x ===\na {\"a\":1, \"b\":1}\none\nb {\"b\":1, \"a\":1}\ntwo\n").empty())
      << "causal cycle";
}

TEST(Shiviz, AcceptsZeroCountersAndEmptyText) {
  EXPECT_EQ(errors("=== x ===\na {\"a\":1, \"b\":0}\n\n"), std::vector<std::string>());
}

}  // namespace
}  // namespace bookstore::causality
