#include "transaction_verification/service.h"

#include <string.h>

#include <utility>

#include "rpc/clean_up.h"
#include "validation/address.h"
#include "validation/card.h"

namespace bookstore::transaction_verification {
namespace {

namespace common = contracts::common;
namespace verification = contracts::verification;

// Copies errors into the reply and prepends `prefix` to each pointer, because the pointers of
// address errors are relative to the address.
void add_errors(std::string_view prefix, const validation::FieldErrors& errors,
                verification::CheckReply& reply) {
  for (const validation::FieldError& error : errors) {
    common::FieldError* field = reply.add_errors();
    field->set_pointer(std::string(prefix).append(error.pointer));
    field->set_code(std::string(error.code));
    field->set_detail(std::string(error.detail));
  }
}

validation::FieldErrors check_address(const common::Address& address) {
  return validation::check_address({.line1 = address.line1(),
                                    .line2 = address.line2(),
                                    .city = address.city(),
                                    .region = address.region(),
                                    .postal_code = address.postal_code(),
                                    .country = address.country()});
}

// Overwrites the card number, so that this copy does not outlive the call.
void wipe(std::string& secret) {
  explicit_bzero(secret.data(), secret.size());
  secret.clear();
}

telemetry::Counter& checks_counter(telemetry::Registry& metrics, const char* check,
                                   const char* result) {
  return metrics.counter("bookstore_verification_checks_total",
                         "Completed checks, by check type and result.",
                         {{"check", check}, {"result", result}});
}

}  // namespace

Service::Service(Config config, const base::Clock& clock, telemetry::Registry& metrics)
    : clock_(clock),
      orders_({.lifetime_ms = config.order_lifetime_ms, .capacity = config.orders_max}),
      billing_valid_(checks_counter(metrics, "billing", "valid")),
      billing_rejected_(checks_counter(metrics, "billing", "rejected")),
      card_valid_(checks_counter(metrics, "card", "valid")),
      card_rejected_(checks_counter(metrics, "card", "rejected")) {
  telemetry::Gauge& orders =
      metrics.gauge("bookstore_verification_orders", "Orders held in memory for verification.");
  metrics.on_collect([this, &orders] { orders.set(static_cast<double>(orders_.size())); });
}

// The handlers never block, so they run on the thread that receives the call. They take requests by
// value, so that the card number can be wiped and the order data can be moved.
void Service::register_on(rpc::Server& server) {
  server.handle_async(verification::kInit,
                      [this](const auto& call, InitRequest request, const auto& respond) {
                        respond(init(*call, std::move(request)));
                      });
  server.handle_async(verification::kCheckCard,
                      [this](const auto& call, CheckCardRequest request, const auto& respond) {
                        respond(check_card(*call, std::move(request)));
                      });
}

void Service::drop_order(const std::string& order_id, checkers::Epoch epoch) {
  orders_.erase(rpc::key_text(order_id, epoch));
}

absl::StatusOr<Service::InitReply> Service::init(const rpc::ServerCall& call, InitRequest request) {
  if (absl::Status status = rpc::check_same_order(call, request.order()); !status.ok())
    return status;
  const std::string key = rpc::key_text(request.order());
  auto order = std::make_shared<const InitRequest>(std::move(request));
  if (!orders_.put(key, order, clock_.steady_ms())) return rpc::too_many_orders();
  InitReply reply;
  *reply.mutable_billing() = validate_billing(*order);
  call.order().record("billing checked");
  return reply;
}

absl::StatusOr<Service::Order> Service::find(const rpc::ServerCall& call,
                                             const common::OrderKey& key) {
  if (absl::Status status = rpc::check_same_order(call, key); !status.ok()) return status;
  auto order = orders_.find(rpc::key_text(key), clock_.steady_ms());
  if (!order) return rpc::unknown_order();
  return *std::move(order);
}

Service::CheckReply Service::validate_billing(const InitRequest& order) {
  CheckReply reply;
  add_errors("/billing_address", check_address(order.billing_address()), reply);
  add_errors("", validation::check_customer(order.customer_name(), order.customer_email()), reply);
  if (order.has_shipping_address()) {
    add_errors("/shipping_address", check_address(order.shipping_address()), reply);
  }
  (reply.errors().empty() ? billing_valid_ : billing_rejected_).increment();
  return reply;
}

absl::StatusOr<Service::CheckReply> Service::check_card(const rpc::ServerCall& call,
                                                        CheckCardRequest request) {
  const absl::StatusOr<Order> order = find(call, request.order());
  if (!order.ok()) {
    wipe(*request.mutable_number());
    return order.status();
  }
  const validation::CardVerdict verdict =
      validation::check_card({.number = request.number(),
                              .expiry_month = request.expiry_month(),
                              .expiry_year = request.expiry_year(),
                              .cvc_length = request.cvc_length(),
                              .holder_name = request.holder_name(),
                              .held_by_provider = request.held_by_provider()},
                             clock_.wall_ms());
  wipe(*request.mutable_number());
  (verdict.errors.empty() ? card_valid_ : card_rejected_).increment();
  CheckReply reply;
  add_errors("", verdict.errors, reply);
  reply.set_card_brand(std::string(verdict.brand));
  return reply;
}

}  // namespace bookstore::transaction_verification
