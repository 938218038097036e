#include "payment/intents/daily_comparison.h"

#include <gtest/gtest.h>

#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::payment {
namespace {

// Lists one intent per page.
class PagedLedger final : public ProviderLedger, public DisputeLedger {
 public:
  absl::StatusOr<std::vector<ProviderOperation>> newest_operations(size_t,
                                                                   base::Deadline) override {
    return absl::UnimplementedError("not used");
  }
  absl::StatusOr<ProviderOperationPage> list_operations(const std::string& token, size_t,
                                                        base::Deadline) override {
    if (pages.empty()) return absl::UnavailableError("no response");
    return ProviderOperationPage{pages[token.size()],
                                 token.size() + 1 < pages.size() ? token + "x" : ""};
  }
  absl::StatusOr<DisputePage> list_recent_disputes(const std::string&, base::Deadline) override {
    return DisputePage{};
  }

  std::vector<std::vector<ProviderOperation>> pages;
};

TEST(DailyComparison, CountsOperationsThatContradictTheirRow) {
  if (!postgres::TestDatabase::available()) GTEST_SKIP() << postgres::TestDatabase::kSkipReason;
  postgres::TestDatabase database;
  struct Case {
    std::string state;  // Empty for a missing row.
    std::string authorisation;
    int64_t captured_minor = 0;
    std::string capture_reason = {};
    bool differs = false;
  };
  const Case cases[] = {
      {"committed", "approved", 940},
      {"committed", "approved", 940, "refunded"},
      {"prepared", "approved"},
      {"preparing", "open"},
      {"aborted", "closed"},
      {"aborted", "approved", 940, "refunded"},
      {"committed", "approved", 900, "", true},
      {"committed", "closed", 0, "", true},
      {"prepared", "approved", 940, "", true},
      {"aborted", "approved", 0, "", true},
      {"", "approved", 940, "", true},
      {"", "open", 0, "", true},
  };
  PagedLedger ledger;
  DailyComparison comparison(database.pool(), ledger, ledger, base::PeriodicTask::kNever);
  int64_t expected = 0;
  for (const Case& one : cases) {
    const std::string id = "ord_" + std::to_string(&one - cases);
    const auto inserted = database.pool().query(
        {"INSERT INTO payment.participant (order_id, state, fencing_token, token, currency, "
         "amount_minor,"
         " clock, payment_method_id, intent_id, changed_at) SELECT $1::text, $2::text, 0, 't', "
         "'EUR',"
         " 940, '', 'pm_1', 'pi_' || $1::text, now() - interval '1 hour' WHERE $2::text <> ''"},
        {id, one.state}, database.deadline());
    ASSERT_OK(inserted);
    ProviderOperation operation{
        id + ":authorise", "authorise", one.authorisation, "", {"EUR", 940}};
    operation.intent_id = "pi_" + id;
    ledger.pages.push_back({operation});
    operation.kind = "capture";
    operation.reason = one.capture_reason;
    operation.amount.minor = one.captured_minor;
    if (one.captured_minor > 0) ledger.pages.back().push_back(operation);
    operation.kind = "refund";
    ledger.pages.back().push_back(operation);
    expected += one.differs ? 1 : 0;
    EXPECT_EQ(comparison.compare().value_or(-1), expected) << id;
    EXPECT_EQ(comparison.issue().empty(), expected == 0) << id;
  }
  ledger.pages.clear();
  EXPECT_FALSE(comparison.compare().ok());
  EXPECT_EQ(comparison.differences(), expected);
  EXPECT_EQ(comparison.issue().code, "provider_differs");
}

}  // namespace
}  // namespace bookstore::payment
