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

absl::Status unexpected(const Client::Reply& reply) {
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

// A page token is "SINCE_SECONDS:LAST_INTENT_ID", so that all pages cover the same period.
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
  BOOKSTORE_ASSIGN_OR_RETURN(const IntentPage page,
                             list(list_request(query), {deadline, Priority::kBackground}));
  ProviderOperationPage result{.since_ms = query.since_seconds * 1'000};
  append_operations(page, result.operations);
  if (!page.continue_after_id.empty())
    result.next_page_token = absl::StrCat(query.since_seconds, ":", page.continue_after_id);
  return result;
}

base::HealthIssue StripeProvider::issue() const {
  return client_->health().issue();
}

absl::StatusOr<IntentResponse> StripeProvider::change(const absl::StatusOr<Request>& request,
                                                      const std::string& id, IntentCall call) {
  using Kind = IntentResponse::Kind;
  BOOKSTORE_RETURN_IF_ERROR(request.status());
  PaymentIntent intent;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto reply,
                             client_->call(*request, call, intent_reader(id, is_live(), intent)));
  if (reply.status == 200) return IntentResponse{Kind::kOk, std::move(intent)};
  if (!reply.error) return unexpected(reply);  // The response may come from a proxy.
  if (reply.status == 402) return IntentResponse{Kind::kDeclined, {}, reply.error->decline_code};
  if (reply.status == 400) return IntentResponse{Kind::kInvalid, {}, reply.error->code};
  if (reply.status == 500) return IntentResponse{Kind::kServerError, {}, reply.error->code};
  return unexpected(reply);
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
