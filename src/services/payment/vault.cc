#include "payment/vault.h"

#include <set>

#include "base/check.h"
#include "base/status.h"
#include "causality/history.h"
#include "crash/crash_point.h"
#include "ids/ids.h"
#include "postgres/decode.h"
#include "telemetry/log.h"
#include "telemetry/span.h"
#include "validation/card.h"

namespace bookstore::payment {

BOOST_DESCRIBE_STRUCT(TokeniseReply, (), (token, decline_code, brand, last4))

namespace {

using postgres::Bytes;
using postgres::Param;
using postgres::Row;
using postgres::Statement;
using postgres::Transaction;

constexpr base::DurationMs kProviderTimeoutMs = 5'000;
constexpr size_t kNumberMax = 32;
constexpr size_t kCvcMax = 8;
constexpr size_t kHolderNameMax = 200;
constexpr size_t kOrderIdMax = 64;
constexpr size_t kPaymentMethodIdMax = 255;

// Checks for an existing row without opening a transaction.
constexpr Statement kRowExists{
    "SELECT FROM payment.vault WHERE order_id = $1 AND attempt = $2 AND restart = $3"};
constexpr Statement kFindEpoch{
    "SELECT order_id, token, coalesce(decline_code, '') AS decline_code, brand, last4, clock "
    "FROM payment.vault "
    "WHERE order_id = $1 AND attempt = $2 AND restart = $3 FOR UPDATE"};
constexpr Statement kSaveClock{
    "UPDATE payment.vault SET clock = $3 WHERE order_id = $1 AND token = $2"};
constexpr Statement kInsertCards{
    "INSERT INTO payment.vault (token, order_id, attempt, restart, payment_method_id, "
    "decline_code, brand, last4, expiry_month, expiry_year, clock, provider) "
    "SELECT token, order_id, attempt, restart,"
    " payment_method_id, decline_code, brand, last4, nullif(month, 0), nullif(year, 0), clock,"
    " $12::text "
    "FROM unnest($1::text[], $2::text[], $3::int[], $4::int[], $5::text[], $6::text[], $7::text[],"
    " $8::text[], $9::int[], $10::int[], $11::bytea[])"
    " AS card(token, order_id, attempt, restart,"
    " payment_method_id, decline_code, brand, last4, month, year, clock) "
    "ON CONFLICT (order_id, attempt, restart) DO NOTHING RETURNING token"};

absl::Status validate_order_id(const std::string& order_id) {
  if (!order_id.empty() && order_id.size() <= kOrderIdMax) return absl::OkStatus();
  return absl::InvalidArgumentError("order_id is missing or too long");
}

absl::Status validate_tokenise_call(const TokeniseCall& call) {
  // Error messages name the field but never include its value, which may be card data.
  BOOKSTORE_RETURN_IF_ERROR(validate_order_id(call.order_id));
  if (call.card.number.size() > kNumberMax) return absl::InvalidArgumentError("number is too long");
  if (call.cvc.size() > kCvcMax) return absl::InvalidArgumentError("cvc is too long");
  if (call.card.holder_name.size() > kHolderNameMax) {
    return absl::InvalidArgumentError("holder_name is too long");
  }
  return absl::OkStatus();
}

// Records the call's receive and send events in `reply`, continuing from the clock `stored`.
void record_events(const std::string& host, std::string_view method,
                   const causality::VectorClock& stored, const causality::VectorClock& incoming,
                   TokeniseReply& reply) {
  causality::History history(host, stored);
  history.receive("recv " + std::string(method), incoming);
  reply.clock = history.send("send " + std::string(method) + " reply");
  reply.events = history.events();
}

}  // namespace

Vault::Vault(postgres::Pool& pool, Provider& provider, base::Random& random, std::string host)
    : pool_(pool),
      provider_(provider),
      random_(random),
      host_(std::move(host)),
      new_cards_(pool.clock(),
                 [this](auto cards, auto deadline) { return insert_all(cards, deadline); }) {
  BOOKSTORE_CHECK(causality::HostName::of(host_).has_value(), host_);
}

absl::StatusOr<TokeniseReply> Vault::tokenise(const TokeniseCall& call, base::Deadline deadline) {
  BOOKSTORE_RETURN_IF_ERROR(validate_tokenise_call(call));
  const Call stored_call{"Tokenise", call.order_id, call.epoch, call.clock};
  telemetry::Span span(call.traceparent, "provider tokenise", telemetry::SpanKind::kClient);
  const absl::StatusOr<TokeniseResponse> response = provider_.tokenise(
      call.card, call.cvc, {deadline.at_most(pool_.clock(), kProviderTimeoutMs)});
  if (!response.ok()) span.fail(absl::StatusCodeToString(response.status().code()));
  span.end();
  if (!response.ok()) {
    // A retry can be served from the stored result without the provider.
    BOOKSTORE_ASSIGN_OR_RETURN(auto stored, read_stored_reply(stored_call, deadline));
    return stored ? absl::StatusOr<TokeniseReply>(*std::move(stored)) : response.status();
  }
  NewCard card{.brand = response->brand,
               .last4 = std::string(validation::last_four_digits(call.card.number))};
  if (response->decline_code.empty()) {
    card.expiry_month = call.card.expiry_month;
    card.expiry_year = call.card.expiry_year;
    card.payment_method_id = response->payment_method_id;
  } else {
    card.decline_code = response->decline_code;
  }
  return store(stored_call, std::move(card), deadline);
}

absl::StatusOr<RegisterReply> Vault::register_payment_method(const RegisterCall& call,
                                                             base::Deadline deadline) {
  BOOKSTORE_RETURN_IF_ERROR(validate_order_id(call.order_id));
  if (call.payment_method_id.empty() || call.payment_method_id.size() > kPaymentMethodIdMax)
    return absl::InvalidArgumentError("payment_method_id is missing or too long");
  if (call.provider != selling::name_of(provider_.name())) {
    return absl::FailedPreconditionError(
        "the orchestrator is configured for another payment provider or mode than payment, which "
        "uses " +
        std::string(selling::name_of(provider_.name())));
  }
  telemetry::Span span(call.traceparent, "provider read payment method",
                       telemetry::SpanKind::kClient);
  const auto method = provider_.read_payment_method(
      call.payment_method_id, {deadline.at_most(pool_.clock(), kProviderTimeoutMs)});
  if (!method.ok()) span.fail(absl::StatusCodeToString(method.status().code()));
  span.end();
  BOOKSTORE_RETURN_IF_ERROR(method.status());
  RegisterReply reply{.stored = {}, .card = method->value_or(PaymentMethod{})};
  NewCard card{.brand = reply.card.brand,
               .last4 = reply.card.last4,
               .expiry_month = reply.card.expiry_month,
               .expiry_year = reply.card.expiry_year};
  if (method->has_value()) {
    card.payment_method_id = reply.card.id;
  } else {
    card.decline_code = "unknown_payment_method";
  }
  BOOKSTORE_ASSIGN_OR_RETURN(reply.stored,
                             store({"RegisterPaymentMethod", call.order_id, call.epoch, call.clock},
                                   std::move(card), deadline));
  return reply;
}

absl::StatusOr<TokeniseReply> Vault::store(const Call& call, NewCard card,
                                           base::Deadline deadline) {
  TokeniseReply reply{.token = ids::make_ulid(pool_.clock(), random_),
                      .decline_code = card.decline_code.value_or(""),
                      .brand = card.brand,
                      .last4 = card.last4,
                      .clock = {},
                      .events = {}};
  record_events(host_, call.method, {}, call.clock, reply);
  card.token = reply.token;
  card.order_id = call.order_id;
  card.epoch = call.epoch;
  card.clock = reply.clock.encode();
  BOOKSTORE_ASSIGN_OR_RETURN(const bool inserted, new_cards_.call(card, deadline));
  if (!inserted) {
    // This is a retry or a concurrent duplicate, and the first result wins. Retries are rare, so
    // the insert detects them instead of a preceding read.
    BOOKSTORE_ASSIGN_OR_RETURN(auto stored, read_stored_reply(call, deadline));
    if (!stored)
      return absl::AbortedError("the order's vault row was deleted concurrently; retry the call");
    return *std::move(stored);
  }
  if (!reply.decline_code.empty()) reply.token.clear();
  return reply;
}

absl::StatusOr<std::optional<TokeniseReply>> Vault::read_stored_reply(const Call& call,
                                                                      base::Deadline deadline) {
  std::optional<TokeniseReply> found;
  const std::vector<Param> epoch = {call.order_id, call.epoch.attempt, call.epoch.restart};
  BOOKSTORE_ASSIGN_OR_RETURN(const auto existing, pool_.query(kRowExists, epoch, deadline));
  if (existing.empty()) return found;
  absl::Status status =
      postgres::in_transaction(pool_, deadline, [&](Transaction& transaction) -> absl::Status {
        found.reset();
        BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, transaction.query(kFindEpoch, epoch));
        if (rows.empty()) return absl::OkStatus();
        causality::VectorClock stored;
        BOOKSTORE_RETURN_IF_ERROR(postgres::read_one(rows, [&](const Row& row) {
          found = postgres::as<TokeniseReply>(row);
          stored = postgres::parsed(row, "clock", causality::VectorClock::decode);
        }));
        record_events(host_, call.method, stored, call.clock, *found);
        const Param clock = Bytes{found->clock.encode()};
        return transaction.query(kSaveClock, {call.order_id, found->token, clock}).status();
      });
  if (!status.ok()) return status;
  if (found && !found->decline_code.empty()) found->token.clear();
  return found;
}

absl::StatusOr<std::vector<bool>> Vault::insert_all(std::span<const NewCard* const> cards,
                                                    base::Deadline deadline) {
  const auto column = [&](auto field) { return postgres::column(cards, field); };
  BOOKSTORE_CRASH_BEFORE(kVault);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      pool_.query(kInsertCards,
                  {column(&NewCard::token), column(&NewCard::order_id),
                   column([](const NewCard& card) { return card.epoch.attempt; }),
                   column([](const NewCard& card) { return card.epoch.restart; }),
                   column(&NewCard::payment_method_id), column(&NewCard::decline_code),
                   column(&NewCard::brand), column(&NewCard::last4), column(&NewCard::expiry_month),
                   column(&NewCard::expiry_year),
                   column([](const NewCard& card) { return Bytes{card.clock}; }),
                   selling::name_of(provider_.name())},
                  deadline));
  BOOKSTORE_CRASH_AFTER(kVault);
  std::set<std::string> inserted;
  BOOKSTORE_RETURN_IF_ERROR(
      postgres::read_each(rows, [&](const Row& row) { inserted.insert(row.text("token")); }));
  std::vector<bool> is_new;
  for (const NewCard* card : cards) is_new.push_back(inserted.contains(card->token));
  return is_new;
}

BOOST_DESCRIBE_STRUCT(VaultSweeper::SweepResult, (), (ended, unreferenced))

namespace {

constexpr base::DurationMs kSweepTimeoutMs = 10'000;

// SKIP LOCKED leaves a row that a Tokenise retry has locked for the next sweep. An order in the
// state `received` does not reference its card yet, so the card is kept regardless of its age;
// otherwise a forward clock jump could delete it. LIMIT 1 forces one index lookup per card; a join
// could scan all orders.
constexpr postgres::Statement kSweep{
    "WITH expired AS ("
    "  SELECT v.order_id, v.token, o.state IS NOT NULL"
    "    AND o.state IN ('rejected', 'completed', 'failed', 'canceled') AS ended"
    "  FROM payment.vault v LEFT JOIN LATERAL (SELECT state, card_token"
    "    FROM orders.published_order_states WHERE order_id = v.order_id LIMIT 1) o ON true"
    "  WHERE o.state IN ('rejected', 'completed', 'failed', 'canceled')"
    "     OR (v.created_at < now() - $1 * interval '1 millisecond'"
    "         AND o.state IS DISTINCT FROM 'received'"
    "         AND o.card_token IS DISTINCT FROM v.token)"
    "  LIMIT $2 FOR UPDATE OF v SKIP LOCKED), "
    "deleted AS (DELETE FROM payment.vault"
    "  WHERE order_id = ANY (ARRAY(SELECT order_id FROM expired))"
    "  AND token = ANY (ARRAY(SELECT token FROM expired))) "
    "SELECT count(*) FILTER (WHERE ended) AS ended, "
    "count(*) FILTER (WHERE NOT ended) AS unreferenced FROM expired"};

telemetry::Counter& removed_cards(telemetry::Registry& metrics, const char* reason) {
  return metrics.counter("bookstore_payment_vault_removed_total", "Cards deleted from the vault",
                         {{"reason", reason}});
}

}  // namespace

VaultSweeper::VaultSweeper(postgres::Pool& pool, Config config, telemetry::Registry& metrics)
    : pool_(pool),
      config_(config),
      ended_(removed_cards(metrics, "order_ended")),
      unreferenced_(removed_cards(metrics, "unreferenced")),
      failures_(metrics.counter("bookstore_payment_vault_sweep_failures_total",
                                "Vault sweeps that failed with a database error")) {
  task_.start({.initial_delay_ms = config.interval_ms},
              [this](std::stop_token) { return scheduled_sweep(); });
}

void VaultSweeper::payment_ended() {
  task_.wake(config_.wake_delay_ms);
}

absl::StatusOr<VaultSweeper::SweepResult> VaultSweeper::sweep(base::Deadline deadline) {
  SweepResult all;
  for (;;) {
    BOOKSTORE_CRASH_BEFORE(kVaultSweep);
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto rows,
        pool_.query(kSweep, {static_cast<double>(config_.unreferenced_ttl_ms), config_.rows_max},
                    deadline));
    BOOKSTORE_ASSIGN_OR_RETURN(const auto deleted, postgres::one<SweepResult>(rows));
    const auto [ended, unreferenced] = deleted;
    if (ended > 0) BOOKSTORE_CRASH_AFTER(kVaultSweep);
    all.ended += ended;
    all.unreferenced += unreferenced;
    ended_.increment(ended);
    unreferenced_.increment(unreferenced);
    if (std::cmp_less(ended + unreferenced, config_.rows_max) || task_.stop_requested()) return all;
  }
}

// Returns the delay until the next sweep. The interval is measured from start to start.
base::DurationMs VaultSweeper::scheduled_sweep() {
  const base::Clock& clock = pool_.clock();
  const base::SteadyMs next_ms = clock.steady_ms() + config_.interval_ms;
  if (const auto swept = sweep(base::Deadline::after(clock, kSweepTimeoutMs)); !swept.ok()) {
    failures_.increment();
    telemetry::log(telemetry::Level::kWarning, "vault_sweep_failed",
                   {{"error", base::describe(swept.status())}});
  }
  return next_ms - clock.steady_ms();
}

}  // namespace bookstore::payment
