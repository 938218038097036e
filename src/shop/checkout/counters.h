#pragma once

#include "telemetry/metrics.h"

namespace bookstore::checkout {

// The metrics of a Runner and its workers. `Counters{registry}` registers them. Thread-safe.
struct Counters {
  using Counter = telemetry::Counter;
  using Gauge = telemetry::Gauge;

  telemetry::Registry& metrics;

  Counter& started = metrics.counter("bookstore_checkouts_started_total", "Checkouts started.");
  // Each finished checkout counts in exactly one of:
  // - `replayed`: it returned the stored response of an earlier request with the same key;
  // - `unavailable`: any other 503, including those in `shed` (overload) and `unknown`
  //   (`outcome_unknown`);
  // - `rejected_early`, `rejected`: another error, before or after it acquired an order's lease;
  // - `accepted`, `in_review`, `awaiting_payment` (which includes `submitting`): 202.
  Counter& replayed = checkouts("replayed");
  Counter& unavailable = checkouts("unavailable");
  Counter& unknown = checkouts("unknown");
  Counter& rejected_early = checkouts("refused");
  Counter& rejected = checkouts("rejected");
  Counter& accepted = checkouts("accepted");
  Counter& in_review = checkouts("in_review");
  Counter& awaiting_payment = checkouts("awaiting_payment");

  Counter& shed =
      metrics.counter("bookstore_checkouts_shed_total", "Checkouts rejected by load shedding.");
  Gauge& concurrency_limit =
      metrics.gauge("bookstore_checkouts_limit", "Current checkout concurrency limit.");
  Counter& over_card_budget =
      metrics.counter("bookstore_checkouts_over_card_budget_total",
                      "Checkouts rejected because the client had too many unconfirmed cards.");
  Counter& steps_cancelled =
      metrics.counter("bookstore_checkout_steps_cancelled_total",
                      "In-flight steps cancelled because the checkout ended early.");
  // Counts repetitions of a checker's steps for one order, not process restarts.
  Counter& checker_restarts =
      metrics.counter("bookstore_checker_restarts_total",
                      "Order checks restarted because a checker lost the order or timed out.");
  Counter& taken_over = metrics.counter("bookstore_orders_taken_over_total",
                                        "Orders whose submission was resumed by another attempt.");

  Gauge& waiting_for_stock =
      metrics.gauge("bookstore_checkouts_waiting_for_stock",
                    "Checkouts that wait because earlier ones want all available copies.");
  Counter& stock_waits_available = stock_waits("available");
  Counter& stock_waits_sold_out = stock_waits("sold_out");
  Counter& stock_waits_timeout = stock_waits("timeout");
  Counter& stock_waits_queue_full = stock_waits("queue_full");

  Counter& reviews_approved = reviews("approved");
  Counter& reviews_declined = reviews("declined");
  Counter& reviews_overdue = reviews("overdue");

  // Reports that at least one instance received, and that were dropped.
  Counter& decline_reports_sent = decline_reports("sent");
  Counter& decline_reports_lost = decline_reports("lost");

  Counter& cleaned_up = metrics.counter("bookstore_orders_cleaned_up_total",
                                        "Orders whose state was cleared at every checker.");
  Counter& cleanup_calls =
      metrics.counter("bookstore_clean_up_calls_total", "Batched Seal and Clear calls.");
  Counter& cleanup_conflicts =
      metrics.counter("bookstore_clean_up_conflicts_total",
                      "Orders whose final vector clock did not cover all checker events.");

  Counter& payments_authorised = payments("authorised");
  Counter& payments_declined = payments("declined");
  Counter& payments_abandoned = payments("abandoned");
  Counter& payments_unavailable = payments("unavailable");
  Counter& payments_expired_early =
      metrics.counter("bookstore_awaited_payments_expired_early_total",
                      "Orders that expired early, because too many awaited their payment.");
  Gauge& payments_waiting = metrics.gauge("bookstore_orders_awaiting_payment",
                                          "Orders of the whole shop that await their payment.");
  Gauge& payments_overdue_seconds =
      metrics.gauge("bookstore_payment_poll_overdue_seconds",
                    "How long the most overdue order has waited for its payment to be read.");

 private:
  Counter& checkouts(const char* outcome) const {
    return metrics.counter("bookstore_checkouts_total", "Checkouts by outcome.",
                           {{"outcome", outcome}});
  }
  Counter& stock_waits(const char* result) const {
    return metrics.counter("bookstore_checkout_stock_waits_total",
                           "Checkouts for which earlier ones left no copy, by result of the wait.",
                           {{"result", result}});
  }
  Counter& reviews(const char* decision) const {
    return metrics.counter("bookstore_reviews_total", "Manual reviews by decision.",
                           {{"decision", decision}});
  }
  Counter& decline_reports(const char* result) const {
    return metrics.counter("bookstore_decline_reports_total",
                           "Card declines reported to fraud detection.", {{"result", result}});
  }
  Counter& payments(const char* result) const {
    return metrics.counter("bookstore_awaited_payments_total",
                           "Orders that left the state awaiting_payment, by result.",
                           {{"result", result}});
  }
};

}  // namespace bookstore::checkout
