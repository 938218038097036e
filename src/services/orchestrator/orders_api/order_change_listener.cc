#include "orchestrator/orders_api/order_change_listener.h"

#include <algorithm>
#include <array>

#include "base/status.h"

namespace bookstore::orchestrator {
namespace {

constexpr char kChannel[] = "order_moved";
constexpr base::DurationMs kOpenMs = 5'000;
// Timeout of one wait for a notification. Bounds the time to detect a dead connection.
constexpr base::DurationMs kListenMs = 60'000;
constexpr base::DurationMs kPauseMs = 1'000;

// Decline codes of the payment provider. Other failures, such as missing stock, do not indicate
// fraud.
constexpr std::array<std::string_view, 6> kCardReasons = {"card_declined", "expired_card",
                                                          "incorrect_cvc", "insufficient_funds",
                                                          "lost_card",     "stolen_card"};

}  // namespace

bool card_was_refused(std::string_view reason) {
  return std::find(kCardReasons.begin(), kCardReasons.end(), reason) != kCardReasons.end();
}

MoveListener::MoveListener(std::string conninfo, OrderWaits& waits, checkout::Runner& runner,
                           const base::Clock& clock)
    : conninfo_(std::move(conninfo)), waits_(waits), runner_(runner), clock_(clock) {
  task_.start({.thread_name = "order-changes"}, [this](std::stop_token stop) {
    listen(stop).IgnoreError();  // postgres::Listener logs connection errors.
    return kPauseMs;
  });
}

absl::Status MoveListener::listen(const std::stop_token& stop) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto listener,
                             postgres::Listener::open(conninfo_, {kChannel}, clock_,
                                                      base::Deadline::after(clock_, kOpenMs)));
  if (stop.stop_requested()) return absl::OkStatus();
  const std::stop_callback interrupt(stop, [&] { listener->interrupt(); });
  waits_.all_may_have_moved();
  for (;;) BOOKSTORE_RETURN_IF_ERROR(hear(*listener));
}

absl::Status MoveListener::hear(postgres::Listener& listener) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto moved,
                             listener.wait(base::Deadline::after(clock_, kListenMs)));
  if (!moved) return absl::OkStatus();
  // The payload is the order id, followed by a space and the reason if the executor ended the
  // order.
  const std::string& news = moved->payload;
  const size_t id_length = std::min(news.find(' '), news.size());
  const std::string order_id = news.substr(0, id_length);
  waits_.moved(order_id);
  if (card_was_refused(std::string_view(news).substr(std::min(id_length + 1, news.size())))) {
    runner_.report_decline(order_id);
  }
  return absl::OkStatus();
}

}  // namespace bookstore::orchestrator
