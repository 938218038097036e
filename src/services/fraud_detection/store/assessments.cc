#include "fraud_detection/store/assessments.h"

#include <charconv>
#include <cmath>

#include "absl/container/flat_hash_set.h"
#include "fraud_detection/store/sql.h"
#include "ids/ids.h"
#include "json/json.h"
#include "postgres/decode.h"

namespace bookstore::fraud_detection::store {
namespace {

using contracts::fraud::Scoring;

constexpr size_t kOrderPageRows = 5'000;
constexpr base::DurationMs kOrderPageTimeoutMs = 30'000;
constexpr int64_t kExpiredRowsMax = 5'000;
constexpr std::array<std::string_view, 3> kVerdicts = {"approve", "review", "reject"};
constexpr char kAssessmentColumns[] =
    "order_id, at_ms, card, a.email, a.address, network, a.recipient, features, active, shadow";

// The subquery has OFFSET 0, so that each order is looked up by index even with a plan that was
// made for a small table. A label that precedes its assessment gains subjects, which requires a new
// revision.
constexpr postgres::Statement kInsertAssessments{
    "WITH written AS (INSERT INTO fraud.assessment"
    " SELECT order_id, at_ms, card, email, address, network, recipient,"
    "  features::real[], active::json, shadow::json"
    " FROM unnest($1::text[], $2::bigint[], $3::bigint[], $4::bigint[], $5::bigint[],"
    "  $6::bigint[], $7::bigint[], $8::text[], $9::text[], $10::text[])"
    "  AS n (order_id, at_ms, card, email, address, network, recipient, features, active, shadow)"
    " WHERE EXISTS (SELECT FROM orders.published_order_times o"
    "  WHERE o.order_id = n.order_id AND NOT anonymised OFFSET 0)"
    " ON CONFLICT (order_id) DO UPDATE SET (at_ms, card, email, address, network, recipient,"
    "  features, active, shadow) = (excluded.at_ms, excluded.card, excluded.email,"
    "  excluded.address, excluded.network, excluded.recipient, excluded.features, excluded.active,"
    "  excluded.shadow))"
    " UPDATE fraud.revision SET token = gen_random_uuid()"
    " WHERE EXISTS (SELECT FROM fraud.label WHERE order_id = ANY($1::text[]))"};
constexpr postgres::JoinedStatement kAssessmentOfOrder{
    "SELECT ", kAssessmentColumns, " FROM fraud.assessment a WHERE order_id = $1"};
constexpr postgres::JoinedStatement kOrderPage{
    "SELECT ", kAssessmentColumns,
    ", l.fraud, l.known_at_ms FROM fraud.assessment a"
    " LEFT JOIN fraud.label l USING (order_id)"
    " WHERE a.at_ms >= $1 AND (a.at_ms, a.order_id) < ($2, $3)"
    " ORDER BY a.at_ms DESC, a.order_id DESC LIMIT $4"};
// A wrong date must not delete the labels and the block list (docs/adr/0103).
constexpr postgres::Statement kPlausibleNow{
    "SELECT least(to_timestamp($1::bigint / 1000.0), latest)"
    " FROM orders.published_retention_clock"};
constexpr postgres::Statement kDeleteExpired{
    "WITH assessments AS (DELETE FROM fraud.assessment WHERE order_id = ANY(ARRAY("
    "  SELECT order_id FROM fraud.assessment WHERE at_ms < $1 ORDER BY at_ms LIMIT $3))"
    "  RETURNING 1),"
    " labels AS (DELETE FROM fraud.label WHERE order_id = ANY(ARRAY("
    "  SELECT order_id FROM fraud.label WHERE ordered_at_ms < $1 ORDER BY ordered_at_ms LIMIT $3))"
    "  RETURNING 1),"
    " entries AS (DELETE FROM fraud.list_entry WHERE expires_at_ms <= $2 RETURNING 1),"
    " revised AS (UPDATE fraud.revision SET token = gen_random_uuid()"
    "  WHERE EXISTS (SELECT FROM labels) OR EXISTS (SELECT FROM entries))"
    " SELECT (SELECT count(*) FROM assessments) + (SELECT count(*) FROM labels)"
    "  + (SELECT count(*) FROM entries) AS deleted"};

// Returns the text form of a real[]. std::to_chars writes the shortest text that reads back
// exactly. PostgreSQL rejects some subnormal values, which are therefore stored as 0.
std::string features_text(const Features& features) {
  std::string text = "{";
  for (const float value : features) {
    char digits[32] = {'0'};
    char* const end =
        std::isnormal(value) ? std::to_chars(digits, std::end(digits), value).ptr : digits + 1;
    text.append(digits, end);
    text += ',';
  }
  text.back() = '}';
  return text;
}

Features parse_features(std::string_view text) {
  Features features{};
  size_t separator = text.find('{');
  for (float& feature : features) {
    if (separator == std::string_view::npos) break;
    float value = 0;
    std::from_chars(text.data() + separator + 1, text.data() + text.size(), value);
    if (std::isfinite(value) && value > 0) feature = value;
    separator = text.find(',', separator + 1);
  }
  return features;
}

std::string scoring_text(const Scoring& scoring) {
  json::Array contributions;
  for (const auto& one : scoring.contributions())
    contributions.push_back(json::Object{{"code", one.code()}, {"weight", one.weight()}});
  return json::write(json::Object{
      {"version", scoring.version()},
      {"scorer", scoring.by_model() ? "model" : "rules"},
      {"score", scoring.score()},
      {"verdict", name_of(scoring.verdict(), kVerdicts)},
      {"forced_by", json::Array(scoring.forced_by().begin(), scoring.forced_by().end())},
      {"contributions", std::move(contributions)}});
}

// These three tolerate a damaged row: a missing or mistyped member is null, empty or 0.
const json::Value& member_of(const json::Value& object, std::string_view name) {
  static const json::Value null;
  const json::Value* found = object.is_object() ? object.get_object().if_contains(name) : nullptr;
  return found != nullptr ? *found : null;
}
std::string text_member(const json::Value& object, std::string_view name) {
  const json::Value& value = member_of(object, name);
  return value.is_string() ? std::string(value.get_string()) : std::string();
}
double number_member(const json::Value& object, std::string_view name) {
  const json::Value& value = member_of(object, name);
  return value.is_number() ? value.to_number<double>() : 0;
}

Scoring parse_scoring(std::string_view text) {
  Scoring scoring;
  const auto document = json::parse(text);
  if (!document.ok()) return scoring;
  scoring.set_version(text_member(*document, "version"));
  scoring.set_by_model(text_member(*document, "scorer") == "model");
  scoring.set_score(number_member(*document, "score"));
  scoring.set_verdict(
      value_of<contracts::fraud::Verdict>(text_member(*document, "verdict"), kVerdicts));
  if (const json::Array* codes = member_of(*document, "forced_by").if_array()) {
    for (const json::Value& code : *codes) {
      if (code.is_string()) scoring.add_forced_by(std::string(code.get_string()));
    }
  }
  if (const json::Array* contributions = member_of(*document, "contributions").if_array()) {
    for (const json::Value& one : *contributions) {
      auto& contribution = *scoring.add_contributions();
      contribution.set_code(text_member(one, "code"));
      contribution.set_weight(number_member(one, "weight"));
    }
  }
  return scoring;
}

Assessment assessment_of(const postgres::Row& row) {
  Assessment assessment{.order_id = row.text("order_id"),
                        .at_ms = row.int64("at_ms"),
                        .keys = read_keys(row),
                        .features = parse_features(row.raw("features")),
                        .active = parse_scoring(row.raw("active"))};
  if (!row.is_null("shadow")) assessment.shadow = parse_scoring(row.raw("shadow"));
  return assessment;
}

}  // namespace

absl::Status write_assessments(postgres::Pool& pool, std::span<const Assessment> assessments,
                               base::Deadline deadline) {
  // One statement must not update a row twice.
  absl::flat_hash_set<std::string> seen;
  std::vector<const Assessment*> rows;
  for (auto one = assessments.rbegin(); one != assessments.rend(); ++one) {
    if (ids::parse_order_id(one->order_id) && seen.insert(one->order_id).second)
      rows.push_back(&*one);
  }
  using postgres::column;
  std::vector<postgres::Param> columns = {column(rows, &Assessment::order_id),
                                          column(rows, &Assessment::at_ms)};
  for (size_t subject = 0; subject < kSubjectCount; ++subject) {
    columns.push_back(column(
        rows, [&](const Assessment& one) { return static_cast<int64_t>(one.keys[subject]); }));
  }
  columns.push_back(
      column(rows, [](const Assessment& one) { return features_text(one.features); }));
  columns.push_back(column(rows, [](const Assessment& one) { return scoring_text(one.active); }));
  columns.push_back(column(rows, [](const Assessment& one) {
    return one.shadow ? std::optional(scoring_text(*one.shadow)) : std::nullopt;
  }));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool.acquire(deadline));
  postgres::Batch batch(*lease);
  batch.add(postgres::kRelaxed, {});
  batch.add(kLockShared, {});
  batch.add(kInsertAssessments, std::move(columns));
  return batch.run(deadline).status();
}

absl::StatusOr<std::optional<Assessment>> read_assessment(postgres::Pool& pool,
                                                          const std::string& order_id,
                                                          base::Deadline deadline) {
  return postgres::maybe_one(pool.query(kAssessmentOfOrder, {order_id}, deadline), assessment_of);
}

absl::StatusOr<std::vector<StoredOrder>> read_orders(postgres::Pool& pool,
                                                     const OrderRange& range) {
  std::vector<StoredOrder> orders;
  base::WallMs before_ms = range.until_ms;
  std::string before_id;
  while (orders.size() < range.orders_max) {
    const size_t limit = std::min(kOrderPageRows, range.orders_max - orders.size());
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto rows, pool.query(kOrderPage, {range.from_ms, before_ms, before_id, limit},
                                    base::Deadline::after(pool.clock(), kOrderPageTimeoutMs)));
    BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const postgres::Row& row) {
      orders.push_back({assessment_of(row),
                        row.is_null("fraud") ? std::nullopt : std::optional(row.boolean("fraud")),
                        row.maybe_int64("known_at_ms").value_or(0)});
    }));
    if (rows.rows() < limit) break;
    before_ms = orders.back().assessment.at_ms;
    before_id = orders.back().assessment.order_id;
  }
  std::reverse(orders.begin(), orders.end());
  return orders;
}

absl::StatusOr<int64_t> delete_expired(postgres::Pool& pool, base::WallMs now_ms,
                                       base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      now_ms, postgres::one<base::WallMs>(pool.query(kPlausibleNow, {now_ms}, deadline)));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool.acquire(deadline));
  postgres::Batch batch(*lease);
  batch.add(kLockExclusive, {});
  batch.add(kDeleteExpired, {now_ms - kRetentionMs, now_ms, kExpiredRowsMax});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  return postgres::one<int64_t>(results.back());
}

}  // namespace bookstore::fraud_detection::store
