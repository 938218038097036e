#include "payment/sandbox_ledger.h"

#include <map>
#include <set>

#include "base/check.h"
#include "base/crash_point.h"
#include "base/status.h"

namespace bookstore::payment {
namespace {

using postgres::Batch;
using postgres::Param;
using postgres::Row;
using postgres::Statement;

// SQL condition that is true if a fault is armed for the row `call`.
#define SANDBOX_FAULT                                            \
  "EXISTS (SELECT FROM sandbox.fault f "                         \
  " WHERE f.authorisation = call.authorisation AND f.calls > 0 " \
  " AND f.step IN (call.step, 'any') AND (f.silent_until IS NULL OR f.silent_until > now())) "
// SQL FROM clause that expands the parameters of params_of() into rows named `call`.
#define SANDBOX_CALLS                                                                      \
  "FROM unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::bigint[], $6::text[], " \
  "$7::int[], $8::bytea[]) "                                                               \
  "AS call(step, key, authorisation, currency, amount_minor, verdict, forced, key_hash) "

constexpr Statement kAuthorise{
    "INSERT INTO sandbox.operation "
    "(key, kind, authorisation, currency, amount_minor, outcome, reason, key_hash) "
    "SELECT key, 'authorise', key, currency, amount_minor, "
    " CASE WHEN verdict = '' THEN 'approved' ELSE 'declined' END, verdict, key_hash " SANDBOX_CALLS
    "WHERE forced = 1 OR NOT " SANDBOX_FAULT "ON CONFLICT (key) DO NOTHING"};
constexpr Statement kLock{
    "SELECT 1 FROM sandbox.operation WHERE key = ANY($1::text[]) ORDER BY key FOR UPDATE"};
// Records captures and voids. A capture must match the authorised amount; a void has no amount.
// Either one ends the authorisation. The list of kinds must be spelled as in the partial index
// operation_ends_once, or the planner does not use that index.
constexpr Statement kCaptureOrVoid{
    "INSERT INTO sandbox.operation "
    "(key, kind, authorisation, currency, amount_minor, outcome, reason) "
    "SELECT call.key, call.step, call.authorisation, call.currency, call.amount_minor, "
    " CASE WHEN refusal = '' THEN 'approved' ELSE 'declined' END, refusal " SANDBOX_CALLS
    "LEFT JOIN sandbox.operation approved ON approved.key = call.authorisation "
    " AND approved.key = ANY($3::text[]) "
    " AND approved.kind = 'authorise' AND approved.outcome = 'approved' "
    " AND approved.intent_id IS NULL "
    "CROSS JOIN LATERAL (SELECT CASE "
    "  WHEN approved.key IS NULL THEN 'not_authorised' "
    "  WHEN call.verdict IS NOT NULL THEN call.verdict "
    "  WHEN call.step = 'capture' AND approved.closed THEN 'authorisation_closed' "
    "  WHEN EXISTS (SELECT 1 FROM sandbox.operation o WHERE o.authorisation = call.authorisation "
    "               AND o.authorisation = ANY($3::text[]) "
    "               AND o.kind IN ('capture', 'void') AND o.outcome = 'approved') "
    "   THEN 'already_ended' "
    "  WHEN call.step = 'capture' AND (approved.currency, approved.amount_minor) "
    "       <> (call.currency, call.amount_minor) THEN 'amount_differs' "
    "  ELSE '' END AS refusal) validated "
    "WHERE forced = 1 OR NOT " SANDBOX_FAULT "ON CONFLICT (key) DO NOTHING"};
constexpr Statement kClose{
    "INSERT INTO sandbox.operation "
    "(key, kind, authorisation, currency, amount_minor, outcome, closed) "
    "SELECT key, 'authorise', key, '', 0, 'closed', true " SANDBOX_CALLS
    "WHERE forced = 1 OR NOT " SANDBOX_FAULT
    "ON CONFLICT (key) DO UPDATE SET closed = true "
    "WHERE operation.intent_id IS NULL"};
// Returns the 1-based positions of the calls that have a fault armed.
constexpr Statement kArmed{
    "SELECT number FROM unnest($1::text[], $2::text[]) "
    "WITH ORDINALITY AS call(step, authorisation, number) WHERE " SANDBOX_FAULT};
// Returns the recorded outcome of each key. The keys of an intent (sandbox_intents.h) have none.
constexpr Statement kRead{
    "SELECT key, outcome, reason, currency, amount_minor, closed FROM sandbox.operation "
    "WHERE key = ANY($1::text[]) AND intent_id IS NULL"};

std::vector<Param> params_of(SandboxLedger::Calls calls) {
  using postgres::column;
  return {column(calls, &SandboxCall::step),
          column(calls, &SandboxCall::key),
          column(calls, &SandboxCall::authorisation),
          column(calls, [](const SandboxCall& call) { return call.amount.currency; }),
          column(calls, [](const SandboxCall& call) { return call.amount.minor; }),
          column(calls, &SandboxCall::decline_code),
          column(calls, [](const SandboxCall& call) { return call.ignore_faults ? 1 : 0; }),
          column(calls, [](const SandboxCall& call) { return postgres::Bytes{call.key_hash}; })};
}

// Converts a ledger row to a response. An authorisation under a closed key gets kClosed; lookup and
// cancel get the outcome from before the key was closed.
ProviderResponse response_of(const Row& row, std::string_view step) {
  const auto outcome = parse_outcome(row.raw("outcome"));
  BOOKSTORE_CHECK(outcome.has_value(), "unrecognised outcome in sandbox.operation");
  const bool key_closed = step == "authorise" && row.boolean("closed");
  return {key_closed ? Outcome::kClosed : *outcome,
          row.text("reason"),
          {row.text("currency"), row.int64("amount_minor")}};
}

// Returns the crash injection point of `step`, or nullopt for a lookup, which writes nothing.
std::optional<base::DurableWrite> crash_point_of(std::string_view step) {
  if (step == "authorise") return base::DurableWrite::kAuthorise;
  if (step == "capture") return base::DurableWrite::kCapture;
  if (step == "void") return base::DurableWrite::kVoid;
  if (step == "cancel") return base::DurableWrite::kCancel;
  return std::nullopt;
}

}  // namespace

// The combiners do not wait for more calls, because the calls of one batch arrive together.
SandboxLedger::SandboxLedger(postgres::Pool& pool)
    : pool_(pool),
      authorisations_(pool.clock(),
                      [this](auto calls, auto deadline) { return authorise(calls, deadline); }, {}),
      captures_and_voids_(
          pool.clock(),
          [this](auto calls, auto deadline) { return capture_or_void(calls, deadline); }, {}) {}

absl::StatusOr<SandboxResult> SandboxLedger::run(const SandboxCall& call, base::Deadline deadline) {
  if (call.step == "authorise") return authorisations_.call(call, deadline);
  if (call.step == "capture" || call.step == "void")
    return captures_and_voids_.call(call, deadline);
  BOOKSTORE_ASSIGN_OR_RETURN(auto lease, pool_.acquire(deadline));
  Batch batch(*lease);
  const SandboxCall* const only = &call;
  const Calls calls(&only, 1);
  if (call.step == "cancel") batch.add(kClose, params_of(calls));
  BOOKSTORE_ASSIGN_OR_RETURN(auto sandbox_results, commit(batch, calls, deadline));
  return std::move(sandbox_results.front());
}

absl::StatusOr<std::vector<SandboxResult>> SandboxLedger::authorise(Calls calls,
                                                                    base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto lease, pool_.acquire(deadline));
  Batch batch(*lease);
  batch.add(kAuthorise, params_of(calls));
  return commit(batch, calls, deadline);
}

absl::StatusOr<std::vector<SandboxResult>> SandboxLedger::capture_or_void(Calls calls,
                                                                          base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto lease, pool_.acquire(deadline));
  Batch batch(*lease);
  batch.add(kLock, {postgres::column(calls, &SandboxCall::authorisation)});
  batch.add(kCaptureOrVoid, params_of(calls));
  return commit(batch, calls, deadline);
}

// Appends the queries for armed faults and outcomes to `batch`, and runs it as one transaction.
absl::StatusOr<std::vector<SandboxResult>> SandboxLedger::commit(Batch& batch, Calls calls,
                                                                 base::Deadline deadline) {
  const size_t armed_index =
      batch.add(kArmed, {postgres::column(calls, &SandboxCall::step),
                         postgres::column(calls, &SandboxCall::authorisation)});
  const size_t outcomes_index = batch.add(kRead, {postgres::column(calls, &SandboxCall::key)});
  [[maybe_unused]] const auto write = crash_point_of(calls.front()->step);
  if (write) BOOKSTORE_CRASH_BEFORE_ONE(*write);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  // Skips the crash point if every call has a fault armed, since the write may have been skipped.
  if (write && results[armed_index].rows() < calls.size()) BOOKSTORE_CRASH_AFTER_ONE(*write);

  std::set<int64_t> armed;
  for (const Row row : results[armed_index]) armed.insert(row.int64("number"));
  std::map<std::string_view, Row> rows;
  for (const Row row : results[outcomes_index]) rows.emplace(row.raw("key"), row);
  std::vector<SandboxResult> sandbox_results(calls.size());
  for (size_t i = 0; i < calls.size(); ++i) {
    const auto row = rows.find(calls[i]->key);
    if (row != rows.end()) sandbox_results[i].response = response_of(row->second, calls[i]->step);
    sandbox_results[i].armed = armed.contains(static_cast<int64_t>(i) + 1);
  }
  return sandbox_results;
}

}  // namespace bookstore::payment
