#include "fraud_detection/admin/admin_service.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <thread>

#include "checkers/order_registry.h"
#include "crypto/hash.h"
#include "fraud_detection/learning/model_file.h"
#include "fraud_detection/service.h"
#include "fraud_detection/store/lists.h"
#include "ids/ids.h"
#include "rpc/call_context.h"
#include "rpc/client.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::fraud_detection {
namespace {

namespace fraud = contracts::fraud;
using postgres::TestDatabase;
using testing::ElementsAre;
using testing::HasSubstr;

// One instance of the service, without the polling thread, and a client of it.
struct AdminInstance {
  explicit AdminInstance(postgres::Pool& database, const std::string& shadow_rules = "")
      : pool(database), rules({{}, shadow_rules}) {
    service.use_store(stored, writer);
    service.register_on(server);
    admin.register_on(server);
    stored.refresh(TestDatabase::shared().deadline()).IgnoreError();
    const std::string address = "127.0.0.1:" + std::to_string(server.start().value());
    client.emplace(rpc::Client::Config{.peer = "fraud", .addresses = {address}}, clock, random);
  }

  postgres::Pool& pool;
  const base::Clock& clock = pool.clock();
  base::SystemRandom random;
  telemetry::Registry metrics;
  checkers::OrderRegistry registry{{.host = "fraud"}, clock};
  const crypto::Secret key{std::string_view("platform key of thirty-two bytes")};
  ActiveRules rules;
  IpCountries ip_countries;
  Service service{{.counters = {100, 100}}, {clock, metrics, key, rules, ip_countries}};
  StoredState stored{pool, metrics};
  AssessmentWriter writer{{.flush_ms = kHourMs}, pool, metrics};
  AdminService admin{{pool, service.keys(), rules, stored, writer}};
  rpc::Server server{{.listen = "127.0.0.1:0", .threads = 1}, clock, &registry};
  std::optional<rpc::Client> client;
};

class FraudAdminTest : public testing::Test {
 protected:
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
    sql("DELETE FROM orders.orders; DELETE FROM fraud.list_entry; DELETE FROM fraud.model");
    instance_.emplace(pool());
  }
  static postgres::Pool& pool() { return TestDatabase::shared().pool(); }
  static base::Deadline deadline() { return TestDatabase::shared().deadline(); }
  static base::WallMs now_ms() { return pool().clock().wall_ms(); }
  static void sql(const std::string& text) {
    const absl::Status status = pool().acquire(deadline()).value()->run(text, deadline());
    ASSERT_OK(status);
  }
  static int64_t rows_of(const std::string& table) {
    const std::string query = "SELECT count(*) AS n FROM " + table;
    return pool().query({query}, {}, deadline()).value().row_or_die().int64("n");
  }
  template <class Method>
  absl::StatusOr<typename Method::Reply> call(const Method& method,
                                              const typename Method::Request& request) {
    return instance_->client->call_and_wait(method, request, {.deadline = deadline()});
  }
  template <class Reply>
  static std::string code_of(const absl::StatusOr<Reply>& reply) {
    return rpc::error_detail_of(reply.status()).value_or(rpc::ErrorDetail()).code;
  }

  std::string new_order() {
    const std::string id = ids::make_order_id(pool().clock(), instance_->random).value;
    sql("INSERT INTO orders.orders (order_id, state, revision, attempt, lease_until, "
        "tax_included, tax_country, delivery_days_min, delivery_days_max,"
        " key_hash, fingerprint, customer_name, customer_email, customer_key, billing_address,"
        " shipping_class, currency, total_minor) VALUES ('" +
        id +
        "', 'rejected', 1, 1, now(), true, 'DE', 0, 0, sha256(''), sha256(''), '', '', '',"
        " array_fill(''::text, '{6}'), 'standard', 'EUR', 1)");
    return id;
  }
  // Scores an order whose card, e-mail and address are all derived from `buyer`.
  fraud::OrderScore score(const std::string& order_id, const std::string& buyer = "ada",
                          int64_t amount_minor = 4'281) {
    fraud::InitRequest request;
    request.mutable_order()->set_order_id(order_id);
    request.mutable_order()->set_attempt(1);
    request.set_issued_at_ms(now_ms());
    request.set_customer_email(buyer + "@example.com");
    request.mutable_billing_address()->set_line1(buyer + " Road");
    request.mutable_amount()->set_currency("EUR");
    request.mutable_amount()->set_minor(amount_minor);
    if (!card_is_mistyped_) request.set_card_fingerprint(crypto::hmac_sha256("key", buyer));
    request.set_card_bin("453201");
    request.set_intent(crypto::hmac_sha256("key", "intent of " + buyer));
    const auto recorder = std::make_shared<causality::Recorder>("orchestrator-1");
    return instance_->client
        ->call_and_wait(fraud::kInit, request,
                        {.deadline = deadline(), .order = {order_id, {1, 0}, recorder}})
        .value()
        .score();
  }
  bool card_is_mistyped_ = false;
  std::string scored_order(const std::string& buyer = "ada") {
    const std::string order_id = new_order();
    score(order_id, buyer);
    return order_id;
  }
  // Returns the stored value of a feature for a new order of `buyer`.
  float next_feature(std::string_view name, const std::string& buyer = "ada") {
    const std::string order_id = scored_order(buyer);
    EXPECT_OK(instance_->writer.flush(deadline()));
    const auto stored = store::read_assessment(pool(), order_id, deadline());
    return stored.value().value().features[feature_index(name).value()];
  }
  fraud::GetAssessmentReply assessment(const std::string& order_id) {
    fraud::GetAssessmentRequest request;
    request.set_order_id(order_id);
    return call(fraud::kGetAssessment, request).value();
  }

  static fraud::PutLabelsRequest chargebacks(const std::vector<std::string>& order_ids) {
    fraud::PutLabelsRequest request;
    for (const std::string& order_id : order_ids) {
      fraud::Label& label = *request.add_labels()->mutable_label();
      label.set_order_id(order_id);
      label.set_fraud(true);
      label.set_source(fraud::LABEL_SOURCE_CHARGEBACK);
    }
    return request;
  }
  static fraud::PutListEntryRequest entry(fraud::ListKind list, fraud::Subject subject,
                                          const std::string& order_id) {
    fraud::PutListEntryRequest request;
    request.set_list(list);
    request.set_subject(subject);
    request.set_order_id(order_id);
    request.set_note("Ada phoned");
    request.set_expires_at_ms(now_ms() + kDayMs);
    return request;
  }
  // Stores a shadow model that holds every order for review.
  void add_model(const std::string& version) {
    const Model model{
        .version = version,
        .review_from = 0.4,
        .terms = {{.feature = index_of(Feature::kAmount), .maximum = 500, .weight = 0.001}},
        .trained_on = {1, 2, 100, 40}};
    ASSERT_OK(store::add_shadow_model(pool(), version, write_model(model), "me", deadline()));
    ASSERT_OK(instance_->stored.refresh(deadline()));
  }
  absl::StatusOr<fraud::PromoteModelReply> promote(const std::string& version) {
    fraud::PromoteModelRequest request;
    request.set_version(version);
    return call(fraud::kPromoteModel, request);
  }
  static void anonymise(const std::string& order_id) {
    sql("UPDATE orders.orders SET anonymised_at = now() WHERE order_id = '" + order_id + "'");
  }

  std::optional<AdminInstance> instance_;
};

TEST_F(FraudAdminTest, FraudLabelCountsForLaterOrdersAfterRestartUntilWithdrawn) {
  const std::string order_id = scored_order();
  EXPECT_EQ(call(fraud::kPutLabels, chargebacks({order_id})).value().added(), 1u);
  EXPECT_EQ(next_feature("card_frauds_7d"), 1);
  EXPECT_EQ(next_feature("card_frauds_7d", "bob"), 0);
  instance_.emplace(pool());
  EXPECT_EQ(next_feature("card_frauds_7d"), 1);
  fraud::WithdrawLabelRequest withdrawal;
  withdrawal.set_order_id(order_id);
  EXPECT_TRUE(call(fraud::kWithdrawLabel, withdrawal).value().label().fraud());
  EXPECT_EQ(next_feature("card_frauds_7d"), 0);
  EXPECT_EQ(code_of(call(fraud::kWithdrawLabel, withdrawal)), "label_not_found");
}

TEST_F(FraudAdminTest, RepeatedLabelKeepsItsTimeAndDifferentLabelReplacesIt) {
  const std::string order_id = scored_order();
  fraud::PutLabelsRequest request = chargebacks({order_id});
  ASSERT_OK(call(fraud::kPutLabels, request));
  sql("UPDATE fraud.label SET known_at_ms = 7");
  EXPECT_EQ(call(fraud::kPutLabels, request).value().unchanged(), 1u);
  EXPECT_EQ(assessment(order_id).label().known_at_ms(), 7);
  request.mutable_labels(0)->mutable_label()->set_fraud(false);
  EXPECT_EQ(call(fraud::kPutLabels, request).value().replaced(), 1u);
  EXPECT_EQ(next_feature("card_frauds_7d"), 0);
}

TEST_F(FraudAdminTest, ReviewReplacesReviewButNotChargeback) {
  const std::string order_id = scored_order();
  fraud::PutLabelsRequest review = chargebacks({order_id});
  review.mutable_labels(0)->mutable_label()->set_source(fraud::LABEL_SOURCE_REVIEW);
  ASSERT_OK(call(fraud::kPutLabels, review));
  review.mutable_labels(0)->mutable_label()->set_fraud(false);
  EXPECT_EQ(call(fraud::kPutLabels, review).value().replaced(), 1u);
  EXPECT_EQ(call(fraud::kPutLabels, chargebacks({order_id})).value().replaced(), 1u);
  const fraud::PutLabelsReply reply = call(fraud::kPutLabels, review).value();
  ASSERT_EQ(reply.errors_size(), 1);
  EXPECT_EQ(reply.errors(0).code(), "label_protected");
  EXPECT_TRUE(assessment(order_id).label().fraud());
}

TEST_F(FraudAdminTest, OnlyNewFraudLabelDeletesAllowEntriesOfItsCardAndEmail) {
  const std::string trusted = scored_order(), stolen = scored_order(), other = scored_order("bob");
  const auto allow = [&](fraud::Subject subject, const std::string& order_id) {
    ASSERT_OK(call(fraud::kPutListEntry, entry(fraud::LIST_KIND_ALLOW, subject, order_id)));
  };
  allow(fraud::SUBJECT_CARD, trusted);
  allow(fraud::SUBJECT_EMAIL, trusted);
  allow(fraud::SUBJECT_CARD, other);
  fraud::PutLabelsRequest labels = chargebacks({stolen, other});
  labels.mutable_labels(1)->mutable_label()->set_fraud(false);
  ASSERT_OK(call(fraud::kPutLabels, labels));
  EXPECT_EQ(rows_of("fraud.list_entry"), 1);
  EXPECT_EQ(score(new_order()).verdict(), fraud::VERDICT_REVIEW);
  allow(fraud::SUBJECT_CARD, trusted);
  ASSERT_OK(call(fraud::kPutLabels, labels));
  EXPECT_EQ(rows_of("fraud.list_entry"), 2);
}

TEST_F(FraudAdminTest, BatchWithInvalidLabelsNamesEachAndStoresNone) {
  const std::string good = scored_order(), erased = new_order(), old = new_order();
  anonymise(erased);
  sql("UPDATE orders.orders SET created_at = '2001-01-01' WHERE order_id = '" + old + "'");
  auto request = chargebacks(
      {good, std::string("no\0id", 5), good, erased, old, new_order(), new_order(), new_order()});
  request.mutable_labels(5)->mutable_label()->clear_source();
  request.mutable_labels(6)->mutable_label()->set_known_at_ms(now_ms() + kDayMs);
  request.mutable_labels(7)->mutable_label()->set_known_at_ms(now_ms() - 2 * kDayMs);
  const fraud::PutLabelsReply reply = call(fraud::kPutLabels, request).value();
  std::vector<std::string> errors;
  for (const auto& error : reply.errors())
    errors.push_back(std::to_string(error.index()) + " " + error.field() + " " + error.code());
  EXPECT_THAT(errors, ElementsAre("1 order_id unknown_order", "2 order_id duplicate",
                                  "3 order_id order_anonymised", "4 order_id order_too_old",
                                  "5 source invalid", "6 known_at invalid", "7 known_at invalid"));
  request = chargebacks({good});
  request.set_dry_run(true);
  EXPECT_EQ(call(fraud::kPutLabels, request).value().added(), 1u);
  EXPECT_EQ(rows_of("fraud.label"), 0);
}

TEST_F(FraudAdminTest, LabelWithoutAssessmentUsesIdentifiersUntilAssessmentArrives) {
  const std::string order_id = new_order();
  fraud::PutLabelsRequest request = chargebacks({order_id});
  request.mutable_labels(0)->set_customer_email("Ada@Example.com");
  EXPECT_EQ(call(fraud::kPutLabels, request).value().without_assessment(), 1u);
  EXPECT_EQ(next_feature("email_frauds_7d"), 1);
  score(order_id);
  EXPECT_EQ(next_feature("card_frauds_7d"), 0);
  ASSERT_OK(instance_->stored.refresh(deadline()));
  EXPECT_EQ(next_feature("card_frauds_7d"), 1);
}

TEST_F(FraudAdminTest, PagesReturnEveryLabelAndEntryOnce) {
  for (const char* buyer : {"a", "b", "c"}) {
    const std::string id = scored_order(buyer);
    ASSERT_OK(call(fraud::kPutLabels, chargebacks({id})));
    ASSERT_OK(call(fraud::kPutListEntry, entry(fraud::LIST_KIND_BLOCK, fraud::SUBJECT_CARD, id)));
  }
  fraud::ListLabelsRequest labels;
  labels.set_limit(2);
  labels.set_cursor(call(fraud::kListLabels, labels).value().next_cursor());
  const auto last_labels = call(fraud::kListLabels, labels).value();
  EXPECT_EQ(last_labels.labels_size(), 1);
  EXPECT_EQ(last_labels.fraud_count(), 3u);
  EXPECT_EQ(last_labels.next_cursor(), "");
  fraud::ListEntriesRequest entries;
  entries.set_limit(2);
  entries.set_cursor(call(fraud::kListEntries, entries).value().next_cursor());
  EXPECT_EQ(call(fraud::kListEntries, entries).value().entries_size(), 1);
}

TEST_F(FraudAdminTest, DamagedEntryIsMarkedMatchesNothingAndCanBeRemoved) {
  for (const char* buyer : {"intact", "damaged"}) {
    const auto block = entry(fraud::LIST_KIND_BLOCK, fraud::SUBJECT_CARD, scored_order(buyer));
    ASSERT_OK(call(fraud::kPutListEntry, block));
  }
  sql("ALTER TABLE fraud.list_entry ALTER note DROP NOT NULL;"
      " UPDATE fraud.list_entry SET note = NULL WHERE id = (SELECT max(id) FROM fraud.list_entry)");
  instance_.emplace(pool());
  EXPECT_EQ(assessment(scored_order("intact")).assessment().active().forced_by_size(), 1);
  EXPECT_EQ(assessment(scored_order("damaged")).assessment().active().forced_by_size(), 0);

  fraud::ListEntriesRequest request;
  request.set_limit(1);
  const auto first = call(fraud::kListEntries, request).value();
  ASSERT_EQ(first.entries_size(), 1);
  EXPECT_THAT(first.entries(0).damage(), HasSubstr("note"));
  request.set_cursor(first.next_cursor());
  const auto second = call(fraud::kListEntries, request).value();
  ASSERT_EQ(second.entries_size(), 1);
  EXPECT_EQ(second.entries(0).damage(), "");

  fraud::RemoveListEntryRequest removal;
  removal.set_id(first.entries(0).id());
  EXPECT_OK(call(fraud::kRemoveListEntry, removal));
  EXPECT_EQ(rows_of("fraud.list_entry"), 1);
  sql("ALTER TABLE fraud.list_entry ALTER note SET NOT NULL");
}

TEST_F(FraudAdminTest, LabelListContinuesAfterMalformedOrderId) {
  ASSERT_OK(call(fraud::kPutLabels, chargebacks({new_order(), new_order()})));
  sql("UPDATE fraud.label SET order_id = 'wrong id'"
      " WHERE order_id = (SELECT max(order_id) FROM fraud.label)");
  fraud::ListLabelsRequest request;
  request.set_limit(1);
  const auto first = call(fraud::kListLabels, request).value();
  ASSERT_EQ(first.labels_size(), 1);
  EXPECT_EQ(first.labels(0).order_id(), "wrong id");
  request.set_cursor(first.next_cursor());
  const auto second = call(fraud::kListLabels, request);
  ASSERT_OK(second);
  EXPECT_EQ(second->labels_size(), 1);
  EXPECT_EQ(second->next_cursor(), "");

  request.set_cursor(std::string(1, '\0'));
  EXPECT_FALSE(call(fraud::kListLabels, request).ok());
  sql("DELETE FROM fraud.label");  // Later tests share the database.
}

TEST_F(FraudAdminTest, DamagedLabelIsMarkedAndCanBeWithdrawn) {
  ASSERT_OK(call(fraud::kPutLabels, chargebacks({new_order(), new_order()})));
  sql("ALTER TABLE fraud.label ALTER recorded_by DROP NOT NULL; UPDATE fraud.label"
      " SET recorded_by = NULL WHERE order_id = (SELECT max(order_id) FROM fraud.label)");
  fraud::ListLabelsRequest request;
  request.set_limit(1);
  const auto first = call(fraud::kListLabels, request).value();
  ASSERT_EQ(first.labels_size(), 1);
  EXPECT_THAT(first.labels(0).damage(), HasSubstr("recorded_by"));
  request.set_cursor(first.next_cursor());
  const auto second = call(fraud::kListLabels, request).value();
  ASSERT_EQ(second.labels_size(), 1);
  EXPECT_EQ(second.labels(0).damage(), "");

  fraud::WithdrawLabelRequest withdrawal;
  withdrawal.set_order_id(first.labels(0).order_id());
  EXPECT_THAT(assessment(withdrawal.order_id()).label().damage(), HasSubstr("recorded_by"));
  EXPECT_OK(call(fraud::kWithdrawLabel, withdrawal));
  EXPECT_EQ(rows_of("fraud.label"), 1);
  sql("ALTER TABLE fraud.label ALTER recorded_by SET NOT NULL");
}

TEST_F(FraudAdminTest, BlockRejectsUntilItIsRemovedAndCanOnlyBeExtended) {
  auto request = entry(fraud::LIST_KIND_BLOCK, fraud::SUBJECT_CARD, scored_order());
  ASSERT_OK(call(fraud::kPutListEntry, request));
  const std::string blocked = new_order();
  EXPECT_THAT(score(blocked).reasons(), ElementsAre("blocked_card"));
  EXPECT_THAT(assessment(blocked).assessment().active().forced_by(), ElementsAre("blocked_card"));
  request.set_expires_at_ms(request.expires_at_ms() + kDayMs);
  fraud::RemoveListEntryRequest removal;
  removal.set_id(call(fraud::kPutListEntry, request).value().entry().id());
  request.set_expires_at_ms(request.expires_at_ms() - 1);
  EXPECT_EQ(code_of(call(fraud::kPutListEntry, request)), "already_blocked");
  request.set_list(fraud::LIST_KIND_ALLOW);
  request.set_expires_at_ms(request.expires_at_ms() + kDayMs);
  EXPECT_THAT(call(fraud::kPutListEntry, request).status().ToString(),
              HasSubstr("entry " + std::to_string(removal.id()) + " blocks this card"));
  ASSERT_OK(call(fraud::kRemoveListEntry, removal));
  removal.set_id(call(fraud::kPutListEntry, request).value().entry().id());
  EXPECT_THAT(score(new_order()).reasons(), ElementsAre("allowed_card"));
  ASSERT_OK(call(fraud::kRemoveListEntry, removal));
  EXPECT_THAT(score(new_order()).reasons(), ElementsAre());
  EXPECT_EQ(code_of(call(fraud::kRemoveListEntry, removal)), "list_entry_not_found");
}

TEST_F(FraudAdminTest, BlockOfTypedEmailIsMarkedOnceTheKeyIsReplaced) {
  auto request = entry(fraud::LIST_KIND_BLOCK, fraud::SUBJECT_EMAIL, "");
  request.set_value(" ADA@example.com");
  ASSERT_OK(call(fraud::kPutListEntry, request));
  EXPECT_EQ(score(new_order()).verdict(), fraud::VERDICT_REJECT);
  card_is_mistyped_ = true;
  EXPECT_THAT(score(new_order()).reasons(), ElementsAre()) << "a mistyped card reveals no entry";
  EXPECT_FALSE(call(fraud::kListEntries, {}).value().entries(0).key_replaced());
  instance_->service.replace_key(crypto::Secret(std::string(32, 'x')));
  EXPECT_TRUE(call(fraud::kListEntries, {}).value().entries(0).key_replaced());
}

TEST_F(FraudAdminTest, InvalidOrExcessListEntryIsRefused) {
  const auto valid = entry(fraud::LIST_KIND_BLOCK, fraud::SUBJECT_CARD, scored_order());
  const auto code_with = [&](auto change) {
    auto request = valid;
    change(request);
    return code_of(call(fraud::kPutListEntry, request));
  };
  EXPECT_EQ(code_with([](auto& one) { one.clear_expires_at_ms(); }), "invalid_request");
  EXPECT_EQ(code_with([](auto& one) { one.set_expires_at_ms(INT64_MAX); }), "invalid_request");
  EXPECT_EQ(code_with([](auto& one) { one.clear_subject(); }), "invalid_request");
  EXPECT_EQ(code_with([](auto& one) { one.set_value("a@b.c"); }), "invalid_request");
  EXPECT_EQ(code_with([](auto& one) { one.set_subject(fraud::SUBJECT_RECIPIENT); }),
            "subject_not_found");
  sql("INSERT INTO fraud.list_entry (list, subject, key, key_id, order_id, note, created_by,"
      " created_at_ms, expires_at_ms) SELECT 'block', 'card', i, 0, '', '', '', 0, 1e15"
      " FROM generate_series(1, " +
      std::to_string(store::kListEntriesMax) + ") i");
  EXPECT_EQ(code_with([](auto&) {}), "list_full");
}

TEST_F(FraudAdminTest, ModelAffectsVerdictsOnlyBetweenPromotionAndDemotion) {
  add_model("model-1");
  const std::string good_order_id = scored_order();
  const fraud::Assessment shadowed = assessment(good_order_id).assessment();
  EXPECT_EQ(shadowed.active().verdict(), fraud::VERDICT_APPROVE);
  EXPECT_EQ(shadowed.shadow().verdict(), fraud::VERDICT_REVIEW);
  EXPECT_EQ(shadowed.shadow().version(), "model-1");
  ASSERT_EQ(shadowed.shadow().contributions_size(), 1);
  EXPECT_EQ(shadowed.shadow().contributions(0).code(), "amount");
  EXPECT_EQ(code_of(promote("model-1")), "model_not_better");
  EXPECT_EQ(code_of(promote("model-2")), "model_not_found");
  // Frauds that only their amount reveals, and that is too low for the rules.
  std::vector<std::string> order_ids = {good_order_id};
  for (int i = 0; i < 10; ++i) {
    order_ids.push_back(new_order());
    score(order_ids.back(), "thief" + std::to_string(i), 20'000);
  }
  fraud::PutLabelsRequest labels = chargebacks(order_ids);
  labels.mutable_labels(0)->mutable_label()->set_fraud(false);
  ASSERT_OK(call(fraud::kPutLabels, labels));
  ASSERT_EQ(promote("model-1").status(), absl::OkStatus());
  EXPECT_EQ(score(new_order()).rules_version(), "model-1");
  EXPECT_EQ(call(fraud::kDemoteModel, {}).value().previous_version(), "model-1");
  EXPECT_EQ(score(new_order()).verdict(), fraud::VERDICT_APPROVE);
}

TEST_F(FraudAdminTest, ShadowRulesForceAVerdictBesideTheScoreOfTheActiveModel) {
  const std::string file = testing::TempDir() + new_order() + ".json";
  std::ofstream(file) << R"({"version":"strict","review_from":0.1,"reject_from":0.2,
      "rules":[{"code":"anything","when":{"amount":1},"weight":0.9}]})";
  add_model("model-1");
  ASSERT_OK(store::promote_model(pool(), "model-1", deadline()));
  instance_.emplace(pool(), file);
  ASSERT_OK(instance_->rules.reload());
  std::filesystem::remove(file);
  const fraud::Assessment stored = assessment(scored_order()).assessment();
  EXPECT_TRUE(stored.shadow().by_model());
  EXPECT_EQ(stored.shadow().score(), stored.active().score());
  EXPECT_EQ(stored.shadow().verdict(), fraud::VERDICT_REJECT);
  EXPECT_THAT(stored.shadow().forced_by(), ElementsAre("anything"));
}

TEST_F(FraudAdminTest, InvalidStoredModelLeavesRunningModelInUse) {
  add_model("model-1");
  ASSERT_OK(store::promote_model(pool(), "model-1", deadline()));
  ASSERT_OK(instance_->stored.refresh(deadline()));
  ASSERT_OK(store::add_shadow_model(pool(), "damaged", "{", "me", deadline()));
  EXPECT_EQ(code_of(promote("damaged")), "model_invalid");
  ASSERT_OK(store::promote_model(pool(), "damaged", deadline()));
  ASSERT_OK(instance_->stored.refresh(deadline()));
  EXPECT_EQ(score(new_order()).rules_version(), "model-1");
  EXPECT_THAT(instance_->stored.degraded_reason(), HasSubstr("model damaged is invalid"));
  instance_.emplace(pool());
  EXPECT_EQ(score(new_order()).rules_version(), instance_->rules.rules()->version);
}

TEST_F(FraudAdminTest, StoredVersionKeepsItsDocumentAndRetiredModelsAreBounded) {
  for (int64_t i = store::kRetiredModelsMax + 1; i >= 0; --i)
    ASSERT_OK(store::add_shadow_model(pool(), std::to_string(i), "", "me", deadline()));
  EXPECT_EQ(rows_of("fraud.model"), store::kRetiredModelsMax + 1);
  EXPECT_TRUE(absl::IsAlreadyExists(store::add_shadow_model(pool(), "0", "{}", "", deadline())));
}

TEST_F(FraudAdminTest, OtherInstanceAppliesChangeByPolling) {
  AdminInstance other(pool());
  other.stored.start();
  add_model("model-1");
  const base::Deadline limit = deadline();
  while (!other.stored.snapshot()->shadow && limit.remaining_ms(pool().clock()) > 0)
    std::this_thread::yield();
  EXPECT_NE(other.stored.snapshot()->shadow, nullptr);
}

TEST_F(FraudAdminTest, DatabaseOutageKeepsListsAndDelaysAssessments) {
  postgres::Pool own_pool({TestDatabase::shared().conninfo(), 1}, pool().clock());
  instance_.emplace(own_pool);
  EXPECT_OK(call(fraud::kPutListEntry,
                 entry(fraud::LIST_KIND_BLOCK, fraud::SUBJECT_CARD, scored_order())));
  const std::string order_id = new_order();
  {
    // Every database operation fails while the only connection is taken.
    const auto lease = own_pool.acquire(deadline());
    EXPECT_FALSE(instance_->stored.refresh(base::Deadline::after(pool().clock(), 1)).ok());
    EXPECT_EQ(score(order_id).verdict(), fraud::VERDICT_REJECT);
    EXPECT_FALSE(instance_->writer.flush(base::Deadline::after(pool().clock(), 1)).ok());
    EXPECT_NE(instance_->writer.degraded_reason(), "");
  }
  EXPECT_EQ(assessment(order_id).assessment().active().verdict(), fraud::VERDICT_REJECT);
  EXPECT_EQ(instance_->writer.degraded_reason(), "");
  instance_.reset();
}

TEST_F(FraudAdminTest, AnonymisationDeletesRecordsButKeepsBlockWithoutItsNote) {
  const std::string order_id = scored_order();
  ASSERT_OK(call(fraud::kPutLabels, chargebacks({order_id})));
  for (const auto& request : {entry(fraud::LIST_KIND_BLOCK, fraud::SUBJECT_CARD, order_id),
                              entry(fraud::LIST_KIND_ALLOW, fraud::SUBJECT_EMAIL, order_id)})
    ASSERT_OK(call(fraud::kPutListEntry, request));
  anonymise(order_id);
  EXPECT_EQ(assessment(order_id).ByteSizeLong(), 0u);
  const auto entries = call(fraud::kListEntries, {}).value().entries();
  ASSERT_EQ(entries.size(), 1);
  EXPECT_EQ(entries[0].list(), fraud::LIST_KIND_BLOCK);
  EXPECT_EQ(entries[0].order_id() + entries[0].note(), "");
  ASSERT_OK(instance_->stored.refresh(deadline()));
  EXPECT_EQ(next_feature("card_frauds_7d"), 0);
}

TEST_F(FraudAdminTest, QueuedAssessmentOfErasedOrDeletedOrderIsNotStored) {
  anonymise(scored_order());
  sql("DELETE FROM orders.orders WHERE order_id = '" + scored_order() + "'");
  ASSERT_OK(instance_->writer.flush(deadline()));
  EXPECT_EQ(rows_of("fraud.assessment"), 0);
}

TEST_F(FraudAdminTest, WriterWaitsForUncommittedErasure) {
  scored_order();
  auto lease = pool().acquire(deadline()).value();
  ASSERT_OK(
      lease->run("BEGIN; SET LOCAL idle_in_transaction_session_timeout = 0;"
                 " UPDATE orders.orders SET anonymised_at = now()",
                 deadline()));
  std::atomic<bool> flushed = false;
  std::thread writer([&] {
    EXPECT_OK(instance_->writer.flush(deadline()));
    flushed = true;
  });
  while (!flushed && rows_of("pg_locks WHERE NOT granted AND objid = 1718772085") == 0) {
  }
  EXPECT_OK(lease->run("COMMIT", deadline()));
  writer.join();
  EXPECT_EQ(rows_of("fraud.assessment"), 0);
}

TEST_F(FraudAdminTest, RowsAreDeletedWhenTheyExpire) {
  const std::string id = scored_order();
  ASSERT_OK(call(fraud::kPutLabels, chargebacks({id})));
  ASSERT_OK(call(fraud::kPutListEntry, entry(fraud::LIST_KIND_BLOCK, fraud::SUBJECT_CARD, id)));
  const auto deleted_after = [](base::DurationMs age_ms) {
    return store::delete_expired(pool(), now_ms() + age_ms, deadline()).value();
  };
  EXPECT_EQ(deleted_after(0), 0);
  ASSERT_OK(
      pool().query({"INSERT INTO orders.retention_clock VALUES (true, now())"}, {}, deadline()));
  EXPECT_EQ(deleted_after(2 * store::kRetentionMs), 0) << "the date is implausible";
  ASSERT_OK(pool().query({"DELETE FROM orders.retention_clock"}, {}, deadline()));
  EXPECT_EQ(deleted_after(store::kRetentionMs - kHourMs), 1) << "the list entry";
  EXPECT_EQ(deleted_after(store::kRetentionMs + kHourMs), 2) << "the assessment and the label";
}

TEST_F(FraudAdminTest, FullQueueDropsOldestAndStoredVectorsReadBackExactly) {
  telemetry::Registry metrics;
  AssessmentWriter writer({.flush_ms = kHourMs, .queue_max = 3}, pool(), metrics);
  store::Assessment added{.keys = {UINT64_MAX, 1, 2, 3, 4}};
  for (size_t i = 0; i < kFeatureCount; ++i) added.features[i] = static_cast<float>(i) / 7;
  for (added.at_ms = 1; added.at_ms <= 4; ++added.at_ms) {
    added.order_id = new_order();
    writer.add(added);
  }
  ASSERT_OK(writer.flush(deadline()));
  EXPECT_THAT(metrics.render(), HasSubstr("bookstore_fraud_assessments_dropped_total 1"));
  const auto orders = store::read_orders(pool(), {.until_ms = 4}).value();
  ASSERT_EQ(orders.size(), 2u);
  EXPECT_EQ(orders[0].assessment.at_ms, 2);
  EXPECT_EQ(orders[0].assessment.features, added.features);
  EXPECT_EQ(orders[0].assessment.keys, added.keys);
  EXPECT_EQ(store::read_orders(pool(), {.orders_max = 1}).value().at(0).assessment.at_ms, 4);
}

TEST_F(FraudAdminTest, ShortOrDamagedRowReadsAsZeros) {
  const std::string order_id = scored_order();
  ASSERT_OK(instance_->writer.flush(deadline()));
  sql("UPDATE fraud.assessment SET features = '{NaN,2,NULL,-1,Infinity}', active = '[1]'");
  const auto stored = store::read_assessment(pool(), order_id, deadline()).value();
  EXPECT_EQ(stored->features, (Features{0, 2}));
  EXPECT_EQ(stored->active.ByteSizeLong(), 0u);
}

}  // namespace
}  // namespace bookstore::fraud_detection
