#include "payment/stripe/stripe_provider.h"

#include <algorithm>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "payment/intents/intent_operations.h"
#include "payment/stripe/client.h"

namespace bookstore::payment::stripe {
namespace {

constexpr base::DurationMs kProbeTimeoutMs = 5'000;
constexpr base::DurationMs kProbeIntervalMs = 10'000;
// Stripe's time for a list grows with its length, most of all with expanded charges.
constexpr size_t kNewestIntentsPerPage = 25;
constexpr int kNewestPagesMax = 4;
constexpr size_t kListedIntentsPerPage = 50;
constexpr size_t kReversalsPerPage = 100;
constexpr int kReversalPagesMax = 10;  // Of one payment.
constexpr std::string_view kRefundPageMarker = "refunds:";

absl::Status unexpected(const Client::Reply& reply) {
  if (reply.status == 429) return absl::ResourceExhaustedError("Stripe returned HTTP status 429");
  const bool is_missing = reply.status == 404 && reply.error;
  return {is_missing ? absl::StatusCode::kNotFound : absl::StatusCode::kUnavailable,
          absl::StrCat("Stripe returned HTTP status ", reply.status,
                       reply.error ? " " + reply.error->code : "")};
}

// Parses an intent into `intent`. Unless `id` is empty, the intent must have that id.
Client::BodyReader intent_reader(const std::string& id, bool live, PaymentIntent& intent) {
  return [&id, live, &intent](std::string_view body) -> absl::Status {
    BOOKSTORE_ASSIGN_OR_RETURN(intent, parse_intent(body, live));
    if (id.empty() || intent.id == id) return absl::OkStatus();
    return absl::UnavailableError("Stripe returned another intent than the requested one");
  };
}

void append_operations(const IntentPage& page, std::vector<ProviderOperation>& operations) {
  for (const ListedIntent& listed : page.intents) {
    const auto own =
        operations_of(listed.intent, listed.order_id, listed.key_hash, listed.created_ms);
    operations.insert(operations.end(), own.begin(), own.end());
  }
}

// Sets the kind and the code of `response` for a request that changes something.
template <class Response>
absl::StatusOr<Response> response_to(const Client::Reply& reply, Response response) {
  using Kind = IntentResponse::Kind;
  if (reply.status == 200) return response;
  if (!reply.error) return unexpected(reply);  // The response may come from a proxy.
  if (reply.status == 402) return Response{Kind::kDeclined, {}, reply.error->decline_code};
  if (reply.status == 400) return Response{Kind::kInvalid, {}, reply.error->code};
  if (reply.status == 500) return Response{Kind::kServerError, {}, reply.error->code};
  return unexpected(reply);
}

// Refunds or disputes.
template <class Reversal>
struct ReversalResource {
  const char* name;
  absl::StatusOr<ReversalPage<Reversal>> (*parse)(std::string_view body, std::string_view shop_id);
};
constexpr ReversalResource<ProviderRefund> kRefundResource{"refunds", parse_refund_page};
constexpr ReversalResource<ProviderDispute> kDisputeResource{"disputes", parse_dispute_page};

template <class Reversal>
absl::StatusOr<ReversalPage<Reversal>> list_reversal_page(Client& client,
                                                          ReversalResource<Reversal> resource,
                                                          const ReversalQuery& query,
                                                          std::string_view shop_id,
                                                          IntentCall call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const Request request, list_reversals_request(resource.name, query));
  ReversalPage<Reversal> page;
  const auto read_body = [&](std::string_view body) -> absl::Status {
    BOOKSTORE_ASSIGN_OR_RETURN(page, resource.parse(body, shop_id));
    return absl::OkStatus();
  };
  BOOKSTORE_ASSIGN_OR_RETURN(const auto reply, client.call(request, call, read_body));
  if (reply.status != 200) return unexpected(reply);
  return page;
}

// Returns all of one payment, oldest first.
template <class Reversal>
absl::StatusOr<std::vector<Reversal>> list_reversals(Client& client,
                                                     ReversalResource<Reversal> resource,
                                                     const PaymentReference& payment,
                                                     IntentCall call) {
  std::vector<Reversal> reversals;
  ReversalQuery query{.limit = kReversalsPerPage, .intent_id = payment.intent_id};
  for (int pages = 0; pages < kReversalPagesMax; ++pages) {
    BOOKSTORE_ASSIGN_OR_RETURN(auto page, list_reversal_page(client, resource, query, "", call));
    for (auto& entry : page.entries) reversals.push_back(std::move(entry.reversal));
    query.after_id = page.continue_after_id;
    if (query.after_id.empty()) return std::vector<Reversal>(reversals.rbegin(), reversals.rend());
  }
  return absl::ResourceExhaustedError(absl::StrCat("the payment has too many ", resource.name));
}

}  // namespace

StripeProvider::StripeProvider(Config config, const base::Clock& clock,
                               telemetry::Registry& metrics)
    : mode_(config.mode),
      shop_id_(config.shop_id),
      clock_(clock),
      client_(std::make_unique<Client>(std::move(config), clock, metrics)) {
  probe_.start({.thread_name = "stripe-probe"}, [this](std::stop_token) {
    if (client_->health().needs_probe()) {
      const auto deadline = base::Deadline::after(clock_, kProbeTimeoutMs);
      list(list_request({}), {deadline, Priority::kBackground}).IgnoreError();  // See issue().
    }
    return kProbeIntervalMs;
  });
}

StripeProvider::~StripeProvider() = default;

absl::StatusOr<std::optional<PaymentMethod>> StripeProvider::read_payment_method(
    const std::string& id, IntentCall call) {
  std::optional<PaymentMethod> method;
  const auto request = read_payment_method_request(id);
  if (!request.ok()) return method;
  const auto read_body = [&](std::string_view body) -> absl::Status {
    BOOKSTORE_ASSIGN_OR_RETURN(method, parse_payment_method(body, is_live()));
    return absl::OkStatus();
  };
  BOOKSTORE_ASSIGN_OR_RETURN(const auto reply, client_->call(*request, call, read_body));
  const bool is_unknown = (reply.status == 400 || reply.status == 404) && reply.error;
  if (reply.status != 200 && !is_unknown) return unexpected(reply);
  return method;
}

absl::StatusOr<IntentResponse> StripeProvider::create_intent(const NewPaymentIntent& intent,
                                                             const std::string& key,
                                                             IntentCall call) {
  const auto request = create_request(intent, shop_id_, key);
  if (!request.ok()) return IntentResponse{IntentResponse::Kind::kInvalid, {}, "not_chargeable"};
  return change(request, "", call);
}

absl::StatusOr<PaymentIntent> StripeProvider::read_intent(const std::string& id, IntentCall call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const Request request, read_request(id));
  PaymentIntent intent;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto reply,
                             client_->call(request, call, intent_reader(id, is_live(), intent)));
  if (reply.status != 200) return unexpected(reply);
  return intent;
}

absl::StatusOr<IntentResponse> StripeProvider::confirm_intent(const std::string& id,
                                                              const std::string& key,
                                                              IntentCall call) {
  return change(action_request("confirm", id, key), id, call);
}

absl::StatusOr<IntentResponse> StripeProvider::capture_intent(const std::string& id,
                                                              const std::string& key,
                                                              IntentCall call) {
  return change(action_request("capture", id, key), id, call);
}

absl::StatusOr<IntentResponse> StripeProvider::cancel_intent(const std::string& id,
                                                             const std::string& key,
                                                             IntentCall call) {
  return change(action_request("cancel", id, key), id, call);
}

absl::StatusOr<std::vector<ProviderRefund>> StripeProvider::list_refunds(
    const PaymentReference& payment, IntentCall call) {
  return list_reversals(*client_, kRefundResource, payment, call);
}

absl::StatusOr<std::vector<ProviderDispute>> StripeProvider::list_disputes(
    const PaymentReference& payment, IntentCall call) {
  return list_reversals(*client_, kDisputeResource, payment, call);
}

absl::StatusOr<RefundResponse> StripeProvider::create_refund(const NewRefund& refund,
                                                             IntentCall call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const Request request, create_refund_request(refund));
  RefundResponse response;
  const auto read_body = [&](std::string_view body) -> absl::Status {
    BOOKSTORE_ASSIGN_OR_RETURN(response.refund, parse_refund(body));
    return absl::OkStatus();
  };
  BOOKSTORE_ASSIGN_OR_RETURN(const auto reply, client_->call(request, call, read_body));
  return response_to(reply, std::move(response));
}

absl::StatusOr<DisputePage> StripeProvider::list_recent_disputes(const std::string& page_token,
                                                                 base::Deadline deadline) {
  const ReversalQuery query{.limit = kListedIntentsPerPage,
                            .since_seconds = (clock_.wall_ms() - kListedDisputePeriodMs) / 1'000,
                            .after_id = page_token};
  BOOKSTORE_ASSIGN_OR_RETURN(const auto page,
                             list_reversal_page(*client_, kDisputeResource, query, shop_id_,
                                                {deadline, Priority::kBackground}));
  DisputePage result{{}, page.continue_after_id};
  for (const auto& [payment, dispute] : page.entries)
    result.disputes.push_back({payment.order_id, dispute});
  return result;
}

absl::StatusOr<std::vector<ProviderOperation>> StripeProvider::newest_operations(
    size_t limit, base::Deadline deadline) {
  std::vector<ProviderOperation> operations;
  ListQuery query{.limit = kNewestIntentsPerPage};
  // Further pages are needed only if the newest intents belong to other users of the account.
  for (int pages = 0; pages < kNewestPagesMax && operations.empty(); ++pages) {
    // Payments wait for this after a restart of the database.
    BOOKSTORE_ASSIGN_OR_RETURN(const IntentPage page,
                               list(list_request(query), {deadline, Priority::kSettlement}));
    append_operations(page, operations);
    query.after_id = page.continue_after_id;
    if (query.after_id.empty()) break;
  }
  if (operations.size() > limit) operations.resize(limit);
  return operations;
}

// A page token is "SINCE_SECONDS:LAST_INTENT_ID" or "SINCE_SECONDS:refunds:LAST_REFUND_ID", so that
// all pages cover the same period.
absl::StatusOr<ProviderOperationPage> StripeProvider::list_operations(const std::string& page_token,
                                                                      size_t limit,
                                                                      base::Deadline deadline) {
  const int64_t now_seconds = clock_.wall_ms() / 1'000;
  ListQuery query{.limit = std::clamp<size_t>(limit / 2, 1, kListedIntentsPerPage),
                  .since_seconds = now_seconds - kListedPeriodMs / 1'000,
                  .with_refunds = true};
  if (!page_token.empty()) {
    const size_t colon = page_token.find(':');
    if (colon == std::string::npos ||
        !absl::SimpleAtoi(page_token.substr(0, colon), &query.since_seconds) ||
        query.since_seconds < 0 || query.since_seconds > now_seconds)
      return absl::InvalidArgumentError("the page token is malformed");
    query.after_id = page_token.substr(colon + 1);
  }
  if (query.after_id.starts_with(kRefundPageMarker)) {
    return list_refund_operations({.limit = query.limit,
                                   .since_seconds = query.since_seconds,
                                   .after_id = query.after_id.substr(kRefundPageMarker.size())},
                                  deadline);
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const IntentPage page,
                             list(list_request(query), {deadline, Priority::kBackground}));
  ProviderOperationPage result{.since_ms = query.since_seconds * 1'000};
  append_operations(page, result.operations);
  result.next_page_token = absl::StrCat(
      query.since_seconds, ":",
      page.continue_after_id.empty() ? std::string(kRefundPageMarker) : page.continue_after_id);
  return result;
}

absl::StatusOr<ProviderOperationPage> StripeProvider::list_refund_operations(
    const ReversalQuery& query, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto page,
                             list_reversal_page(*client_, kRefundResource, query, shop_id_,
                                                {deadline, Priority::kBackground}));
  ProviderOperationPage result{.since_ms = query.since_seconds * 1'000};
  for (const auto& [payment, refund] : page.entries)
    result.operations.push_back(operation_of(refund, payment));
  if (!page.continue_after_id.empty()) {
    result.next_page_token = absl::StrCat(query.since_seconds, ":", std::string(kRefundPageMarker),
                                          page.continue_after_id);
  }
  return result;
}

base::HealthIssue StripeProvider::issue() const {
  return client_->health().issue();
}

bool StripeProvider::usable() const {
  return client_->health().usable();
}

absl::StatusOr<IntentResponse> StripeProvider::change(const absl::StatusOr<Request>& request,
                                                      const std::string& id, IntentCall call) {
  BOOKSTORE_RETURN_IF_ERROR(request.status());
  PaymentIntent intent;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto reply,
                             client_->call(*request, call, intent_reader(id, is_live(), intent)));
  return response_to(reply, IntentResponse{.intent = std::move(intent)});
}

absl::StatusOr<IntentPage> StripeProvider::list(const absl::StatusOr<Request>& request,
                                                IntentCall call) {
  BOOKSTORE_RETURN_IF_ERROR(request.status());
  IntentPage page;
  const auto read_body = [&](std::string_view body) -> absl::Status {
    BOOKSTORE_ASSIGN_OR_RETURN(page, parse_intent_page(body, shop_id_, is_live()));
    return absl::OkStatus();
  };
  BOOKSTORE_ASSIGN_OR_RETURN(const auto reply, client_->call(*request, call, read_body));
  if (reply.status != 200) return unexpected(reply);
  return page;
}

}  // namespace bookstore::payment::stripe
