#include "payment/sandbox.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "base/ids.h"
#include "base/status.h"
#include "payment/sandbox_rules.h"
#include "postgres/error.h"

namespace bookstore::payment {
namespace {

// Returns the decline code of an injected decline at `step`.
std::string_view decline_code_for(std::string_view step) {
  if (step == "authorise") return "do_not_honor";
  return step == "capture" ? "expired_authorisation" : "void_not_possible";
}

// Returns the authorisation key of the same order as `key`; faults are stored under it. The keys of
// one order differ only after the last colon.
std::string authorisation_of(const std::string& key) {
  const size_t colon = key.rfind(':');
  return colon == std::string::npos ? key : key.substr(0, colon) + ":authorise";
}

#define SANDBOX_COLUMNS                                                    \
  "SELECT key, kind, outcome, reason, currency, amount_minor, intent_id, " \
  "(extract(epoch FROM created_at) * 1000)::bigint AS created_ms, "
#define SANDBOX_OPERATIONS \
  SANDBOX_COLUMNS "closed, key_hash, '' AS attempt_id FROM sandbox.operation "
constexpr postgres::Statement kNewestOperations{SANDBOX_OPERATIONS
                                                "ORDER BY sequence DESC LIMIT $1"};
constexpr postgres::Statement kOperationsAfter{
    "(" SANDBOX_OPERATIONS "WHERE key > $1 ORDER BY key LIMIT $2) UNION ALL (" SANDBOX_COLUMNS
    "false, '', attempt_id FROM sandbox.published_refunds WHERE key > $1 ORDER BY key LIMIT $2) "
    "ORDER BY key LIMIT $2"};

absl::StatusOr<std::vector<ProviderOperation>> to_operations(
    const absl::StatusOr<postgres::Result>& rows) {
  const std::string state = postgres::sqlstate(rows.status());
  if (state == "42P01" || state == "42703") {  // undefined table or column
    return absl::FailedPreconditionError(absl::StrCat(
        "the sandbox provider's database (--sandbox-database) has a missing or outdated schema; "
        "apply the files in db/migrations that it lacks: ",
        rows.status().message()));
  }
  if (!rows.ok()) return rows.status();
  std::vector<ProviderOperation> operations;
  for (const postgres::Row row : *rows) {
    operations.push_back({.key = row.text("key"),
                          .kind = row.text("kind"),
                          .outcome = row.text("outcome"),
                          .reason = row.text("reason"),
                          .amount = {row.text("currency"), row.int64("amount_minor")},
                          .closed = row.boolean("closed"),
                          .key_hash = row.bytes("key_hash"),
                          .created_ms = row.int64("created_ms"),
                          .intent_id = row.maybe_text("intent_id").value_or(""),
                          .attempt_id = row.text("attempt_id")});
  }
  return operations;
}

}  // namespace

absl::StatusOr<ProviderResponse> SandboxProvider::perform(SandboxCall call,
                                                          base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const SandboxResult result, ledger_.run(call, deadline));
  if (!result.armed) return result.response;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto fault,
                             faults_.trigger(call.authorisation, call.step, deadline));
  call.ignore_faults = true;
  if (fault) return inject_fault(*fault, std::move(call), deadline);
  // A concurrent call has consumed the fault.
  BOOKSTORE_ASSIGN_OR_RETURN(const SandboxResult retried, ledger_.run(call, deadline));
  return retried.response;
}

absl::StatusOr<ProviderResponse> SandboxProvider::inject_fault(const TriggeredFault& fault,
                                                               SandboxCall call,
                                                               base::Deadline deadline) {
  if (fault.kind == FaultKind::kDeclined) call.decline_code = decline_code_for(call.step);
  if (fault.kind == FaultKind::kWrongAmount) {
    call.decline_code = "";
    call.amount.minor += 1;
  }
  BOOKSTORE_ASSIGN_OR_RETURN(
      const SandboxResult result,
      faults_.deliver<SandboxResult>(fault, deadline, [&](base::Deadline effect_deadline) {
        return ledger_.run(call, effect_deadline);
      }));
  return result.response;
}

absl::StatusOr<TokeniseResponse> SandboxProvider::tokenise(const Card& card, std::string_view cvc,
                                                           base::Deadline deadline) {
  const base::Clock& clock = pool_.clock();
  if (deadline.passed(clock))
    return absl::DeadlineExceededError("sandbox: deadline expired before tokenise");
  return tokenise_card(card, cvc, clock.wall_ms(), base::make_ulid(clock, random_));
}

absl::StatusOr<ProviderResponse> SandboxProvider::authorise(const std::string& provider_token,
                                                            const base::Money& amount,
                                                            const std::string& key,
                                                            const std::string& key_hash,
                                                            base::Deadline deadline) {
  if (const auto faults = faults_of(provider_token); !faults.empty()) {
    BOOKSTORE_RETURN_IF_ERROR(faults_.arm(key, faults, deadline));
  }
  return perform({.step = "authorise",
                  .key = key,
                  .authorisation = key,
                  .amount = amount,
                  .decline_code = authorisation_decline_code(provider_token),
                  .key_hash = key_hash},
                 deadline);
}

absl::StatusOr<ProviderResponse> SandboxProvider::capture(const std::string& authorisation,
                                                          const base::Money& amount,
                                                          const std::string& key,
                                                          base::Deadline deadline) {
  return perform({.step = "capture", .key = key, .authorisation = authorisation, .amount = amount},
                 deadline);
}

absl::StatusOr<ProviderResponse> SandboxProvider::void_authorisation(
    const std::string& authorisation, const std::string& key, base::Deadline deadline) {
  return perform({.step = "void", .key = key, .authorisation = authorisation}, deadline);
}

absl::StatusOr<ProviderResponse> SandboxProvider::lookup(const std::string& key,
                                                         base::Deadline deadline) {
  return perform({.step = "lookup", .key = key, .authorisation = authorisation_of(key)}, deadline);
}

absl::StatusOr<ProviderResponse> SandboxProvider::cancel(const std::string& key,
                                                         base::Deadline deadline) {
  return perform({.step = "cancel", .key = key, .authorisation = key}, deadline);
}

absl::StatusOr<std::vector<ProviderOperation>> SandboxProvider::newest_operations(
    size_t limit, base::Deadline deadline) {
  return to_operations(pool_.query(kNewestOperations, {limit}, deadline));
}

absl::StatusOr<ProviderOperationPage> SandboxProvider::list_operations(
    const std::string& page_token, size_t limit, base::Deadline deadline) {
  ProviderOperationPage page;
  BOOKSTORE_ASSIGN_OR_RETURN(
      page.operations, to_operations(pool_.query(kOperationsAfter, {page_token, limit}, deadline)));
  if (limit > 0 && page.operations.size() == limit)
    page.next_page_token = page.operations.back().key;
  return page;
}

}  // namespace bookstore::payment
