#include "fraud_detection/store/labels.h"

#include "absl/container/flat_hash_set.h"
#include "fraud_detection/store/assessments.h"
#include "fraud_detection/store/sql.h"
#include "ids/ids.h"
#include "postgres/decode.h"

namespace bookstore::fraud_detection::store {
namespace {

using contracts::fraud::Label;
using contracts::fraud::PutLabelsReply;

constexpr int kLabelErrorsMax = 100;
// Tolerates a difference between the clocks of the caller and this host.
constexpr base::DurationMs kClockSkewMaxMs = 5 * kMinuteMs;
constexpr std::array<std::string_view, 3> kLabelSources = {"chargeback", "refund", "review"};
constexpr char kLabelColumns[] =
    "order_id, fraud, source, known_at_ms, recorded_by, recorded_at_ms";

// Returns one row per order id, in the same order.
constexpr postgres::Statement kOrdersToLabel{
    "SELECT n.order_id, o.ordered_at_ms, o.anonymised, l.fraud, l.source, l.known_at_ms,"
    " EXISTS (SELECT FROM fraud.assessment a WHERE a.order_id = n.order_id OFFSET 0) AS assessed"
    " FROM unnest($1::text[]) WITH ORDINALITY AS n (order_id, position)"
    " LEFT JOIN LATERAL (SELECT * FROM orders.published_order_times"
    "  WHERE order_id = n.order_id OFFSET 0) o ON true"
    " LEFT JOIN fraud.label l ON l.order_id = n.order_id ORDER BY n.position"};

struct OrderToLabel {
  std::optional<base::WallMs> ordered_at_ms;  // Empty if the order does not exist.
  std::optional<bool> anonymised;
  bool assessed = false;
  std::optional<bool> fraud;  // This and the next two are empty if the order has no label.
  std::optional<std::string> source;
  std::optional<base::WallMs> known_at_ms;
};
BOOST_DESCRIBE_STRUCT(OrderToLabel, (),
                      (ordered_at_ms, anonymised, assessed, fraud, source, known_at_ms))

// Also deletes the allow entries that would approve further orders of a confirmed fraud.
constexpr postgres::Statement kUpsertLabels{
    "WITH stored AS ("
    "INSERT INTO fraud.label (order_id, fraud, source, ordered_at_ms, known_at_ms, recorded_by,"
    " email, address, recipient, recorded_at_ms)"
    " SELECT *, $10::bigint FROM unnest($1::text[], $2::boolean[], $3::text[], $4::bigint[],"
    " $5::bigint[], $6::text[], $7::bigint[], $8::bigint[], $9::bigint[])"
    " ON CONFLICT (order_id) DO UPDATE SET (fraud, source, known_at_ms, recorded_by, email,"
    " address, recipient, recorded_at_ms) = (excluded.fraud, excluded.source,"
    " excluded.known_at_ms, excluded.recorded_by, excluded.email, excluded.address,"
    " excluded.recipient, excluded.recorded_at_ms) RETURNING order_id, fraud, email)"
    " DELETE FROM fraud.list_entry WHERE list = 'allow' AND (subject, key) IN ("
    " SELECT s.* FROM stored l LEFT JOIN fraud.assessment a USING (order_id),"
    " LATERAL (VALUES ('card', a.card), ('email', coalesce(a.email, l.email))) s WHERE l.fraud)"};
constexpr postgres::JoinedStatement kLabelOfOrder{"SELECT ", kLabelColumns,
                                                  " FROM fraud.label WHERE order_id = $1"};
constexpr postgres::JoinedStatement kDeleteLabel{
    "DELETE FROM fraud.label WHERE order_id = $1 RETURNING ", kLabelColumns};
constexpr postgres::JoinedStatement kLabelPage{
    "SELECT ", kLabelColumns,
    " FROM fraud.label WHERE $1 = '' OR order_id < $1 ORDER BY order_id DESC LIMIT $2"};
constexpr postgres::Statement kLabelCounts{
    "SELECT count(*) FILTER (WHERE fraud) AS frauds, count(*) FILTER (WHERE NOT fraud) AS genuine"
    " FROM fraud.label"};
constexpr postgres::Statement kConfirmedFrauds{
    "SELECT l.known_at_ms, coalesce(a.card, 0) AS card,"
    " coalesce(a.email, l.email) AS email, coalesce(a.address, l.address) AS address,"
    " coalesce(a.network, 0) AS network, coalesce(a.recipient, l.recipient) AS recipient"
    " FROM fraud.label l LEFT JOIN fraud.assessment a USING (order_id)"
    " WHERE l.fraud ORDER BY l.known_at_ms DESC LIMIT $1"};

Label label_of(const postgres::Row& row) {
  Label label;
  label.set_order_id(row.text("order_id"));
  label.set_fraud(row.boolean("fraud"));
  label.set_source(value_of<contracts::fraud::LabelSource>(row.raw("source"), kLabelSources));
  label.set_known_at_ms(row.int64("known_at_ms"));
  label.set_recorded_by(row.text("recorded_by"));
  label.set_recorded_at_ms(row.int64("recorded_at_ms"));
  if (label.source() == 0) row.reject("source", "has an invalid value");
  label.set_damage(base::str(row.status().message()));
  return label;
}

// A damaged label is returned too, so that an operator can see and withdraw it.
absl::StatusOr<std::optional<Label>> first_label(const postgres::Rows& rows) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto labels, postgres::all_marked(rows, label_of));
  return labels.empty() ? std::nullopt : std::optional(labels.front());
}

struct LabelProblem {
  const char* field;
  const char* code;
  const char* message;
};

std::optional<LabelProblem> problem_of(const Label& label, const OrderToLabel& order,
                                       base::WallMs now_ms) {
  if (!order.ordered_at_ms)
    return {{"order_id", "unknown_order", "There is no order with this id."}};
  if (order.anonymised == true)
    return {{"order_id", "order_anonymised", "The personal data of this order has been erased."}};
  const base::WallMs ordered_at_ms = *order.ordered_at_ms;
  if (ordered_at_ms < now_ms - kRetentionMs)
    return {{"order_id", "order_too_old", "Labels are kept only for orders of the last 396 days."}};
  if (name_of(label.source(), kLabelSources).empty())
    return {{"source", "invalid", "Must be chargeback, refund or review."}};
  if (label.known_at_ms() > now_ms + kClockSkewMaxMs)
    return {{"known_at", "invalid", "Must not be in the future."}};
  // A date without a time is the start of that day.
  if (label.known_at_ms() != 0 && label.known_at_ms() < ordered_at_ms - kDayMs)
    return {{"known_at", "invalid", "Must not be before the order was placed."}};
  if (label.source() == contracts::fraud::LABEL_SOURCE_REVIEW && order.fraud == true &&
      order.source != "review") {
    return {{"order_id", "label_protected",
             "A review cannot replace this order's fraud label from a chargeback or refund. If "
             "that label is wrong, withdraw it first."}};
  }
  return std::nullopt;
}

PutLabelsReply check_labels(std::span<const NewLabel> labels, std::span<const OrderToLabel> orders,
                            base::WallMs now_ms) {
  PutLabelsReply reply;
  absl::flat_hash_set<std::string> seen;
  for (size_t i = 0; i < labels.size() && reply.errors_size() < kLabelErrorsMax; ++i) {
    std::optional<LabelProblem> problem = problem_of(labels[i].label, orders[i], now_ms);
    if (!problem && !seen.insert(labels[i].label.order_id()).second)
      problem = {"order_id", "duplicate", "This order is listed more than once."};
    if (!problem) continue;
    auto& error = *reply.add_errors();
    error.set_index(static_cast<uint32_t>(i));
    error.set_field(problem->field);
    error.set_code(problem->code);
    error.set_message(problem->message);
  }
  return reply;
}

// Counts valid labels in `reply`, and returns the parameters of kUpsertLabels for those that differ
// from the stored ones.
std::vector<postgres::Param> changed_labels(std::span<const NewLabel> labels,
                                            std::span<const OrderToLabel> orders,
                                            base::WallMs now_ms, PutLabelsReply& reply) {
  std::vector<std::string_view> ids, frauds, sources, operators;
  std::vector<int64_t> ordered, known, emails, addresses, recipients;
  for (size_t i = 0; i < labels.size(); ++i) {
    const Label& label = labels[i].label;
    const OrderToLabel& stored = orders[i];
    const std::string_view source = name_of(label.source(), kLabelSources);
    const base::WallMs ordered_at_ms = *stored.ordered_at_ms;
    // Never after now, so that the label counts at once.
    const base::WallMs known_at_ms =
        label.known_at_ms() == 0 ? now_ms
                                 : std::min(now_ms, std::max(label.known_at_ms(), ordered_at_ms));
    if (!stored.assessed) reply.set_without_assessment(reply.without_assessment() + 1);
    if (!stored.fraud.has_value()) {
      reply.set_added(reply.added() + 1);
    } else if (stored.fraud == label.fraud() && stored.source == source &&
               (label.known_at_ms() == 0 || stored.known_at_ms == known_at_ms)) {
      reply.set_unchanged(reply.unchanged() + 1);
      continue;
    } else {
      reply.set_replaced(reply.replaced() + 1);
    }
    ids.push_back(label.order_id());
    frauds.push_back(label.fraud() ? "t" : "f");
    sources.push_back(source);
    ordered.push_back(ordered_at_ms);
    known.push_back(known_at_ms);
    operators.push_back(label.recorded_by());
    emails.push_back(static_cast<int64_t>(labels[i].email));
    addresses.push_back(static_cast<int64_t>(labels[i].address));
    recipients.push_back(static_cast<int64_t>(labels[i].recipient));
  }
  return {ids, frauds, sources, ordered, known, operators, emails, addresses, recipients, now_ms};
}

}  // namespace

absl::StatusOr<PutLabelsReply> put_labels(postgres::Pool& pool, std::span<const NewLabel> labels,
                                          PutMode mode, base::Deadline deadline) {
  // A malformed id may hold bytes that PostgreSQL rejects. It is reported as an unknown order.
  std::vector<std::string> ids;
  for (const NewLabel& one : labels)
    ids.push_back(ids::parse_order_id(one.label.order_id()) ? one.label.order_id() : "");
  PutLabelsReply reply;
  const auto put = [&](postgres::Transaction& transaction) -> absl::Status {
    const base::WallMs now_ms = pool.clock().wall_ms();
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto orders, postgres::all<OrderToLabel>(transaction.query(kOrdersToLabel, {ids})));
    reply = check_labels(labels, orders, now_ms);
    if (reply.errors_size() > 0) return absl::OkStatus();
    std::vector<postgres::Param> changed = changed_labels(labels, orders, now_ms, reply);
    if (mode == PutMode::kDryRun) return absl::OkStatus();
    return transaction.query(kUpsertLabels, std::move(changed)).status();
  };
  BOOKSTORE_RETURN_IF_ERROR(mode == PutMode::kDryRun ? postgres::in_transaction(pool, deadline, put)
                                                     : change(pool, deadline, put));
  return reply;
}

absl::StatusOr<std::optional<Label>> read_label(postgres::Pool& pool, const std::string& order_id,
                                                base::Deadline deadline) {
  return first_label(pool.query(kLabelOfOrder, {order_id}, deadline));
}

absl::StatusOr<std::optional<Label>> withdraw_label(postgres::Pool& pool,
                                                    const std::string& order_id,
                                                    base::Deadline deadline) {
  std::optional<Label> label;
  BOOKSTORE_RETURN_IF_ERROR(change(pool, deadline, [&](postgres::Transaction& transaction) {
    const auto deleted = first_label(transaction.query(kDeleteLabel, {order_id}));
    label = deleted.value_or(std::nullopt);
    return deleted.status();
  }));
  return label;
}

absl::StatusOr<contracts::fraud::ListLabelsReply> list_labels(postgres::Pool& pool,
                                                              const std::string& cursor,
                                                              size_t limit,
                                                              base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto labels,
      postgres::all_marked(pool.query(kLabelPage, {cursor, limit + 1}, deadline), label_of));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto counts, pool.query(kLabelCounts, {}, deadline));
  contracts::fraud::ListLabelsReply reply;
  for (size_t i = 0; i < std::min(limit, labels.size()); ++i) *reply.add_labels() = labels[i];
  if (labels.size() > limit) reply.set_next_cursor(labels[limit - 1].order_id());
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_one(counts, [&](const postgres::Row& row) {
    reply.set_fraud_count(static_cast<uint32_t>(row.int64("frauds")));
    reply.set_genuine_count(static_cast<uint32_t>(row.int64("genuine")));
  }));
  return reply;
}

absl::StatusOr<std::vector<ConfirmedFraud>> read_confirmed_frauds(postgres::Pool& pool,
                                                                  size_t limit,
                                                                  base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kConfirmedFrauds, {limit}, deadline));
  return postgres::undamaged<ConfirmedFraud>(rows, [](const postgres::Row& row) {
    return ConfirmedFraud{.keys = read_keys(row), .known_ms = row.int64("known_at_ms")};
  });
}

}  // namespace bookstore::fraud_detection::store
