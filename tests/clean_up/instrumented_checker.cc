#include "instrumented_checker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "contracts/methods.h"
#include "rpc/clean_up.h"

namespace bookstore::clean_up {
namespace {

constexpr base::DurationMs kShutdownTimeoutMs = 200;

const char* host_of(InstrumentedChecker::Kind kind) {
  switch (kind) {
    case InstrumentedChecker::Kind::kVerification:
      return "verification";
    case InstrumentedChecker::Kind::kFraud:
      return "fraud";
    case InstrumentedChecker::Kind::kSuggestions:
      return "suggestions";
  }
  return "";
}

}  // namespace

InstrumentedChecker::InstrumentedChecker(Kind kind, base::DurationMs tombstone_ms,
                                         const base::Clock& clock)
    : kind_(kind), host_(host_of(kind)), tombstone_ms_(tombstone_ms), clock_(clock) {
  start();
}

InstrumentedChecker::~InstrumentedChecker() {
  stop();
}

void InstrumentedChecker::restart() {
  stop();
  start();
}

void InstrumentedChecker::stop() {
  server_->shutdown(base::Deadline::after(clock_, kShutdownTimeoutMs));
  server_.reset();
  registry_.reset();
}

void InstrumentedChecker::start() {
  ++starts_;
  metrics_ = std::make_unique<telemetry::Registry>();
  registry_ = std::make_unique<checkers::OrderRegistry>(
      checkers::OrderRegistry::Config{.host = host_, .tombstone_ms = tombstone_ms_}, clock_);
  server_ = std::make_unique<rpc::Server>(rpc::Server::Config{.listen = address_}, clock_,
                                          registry_.get());
  const auto serve = [this](const auto& method, bool init) {
    server_->handle(method, [this, init](rpc::ServerCall& call, const auto&) {
      using Method = std::decay_t<decltype(method)>;
      log_call(call, init);
      typename Method::Reply reply;
      if constexpr (std::is_same_v<decltype(reply), contracts::fraud::InitReply>) {
        reply.mutable_score()->set_verdict(contracts::fraud::VERDICT_APPROVE);
      } else if constexpr (std::is_same_v<decltype(reply), contracts::verification::InitReply>) {
        reply.mutable_billing();
      }
      return absl::StatusOr<typename Method::Reply>(std::move(reply));
    });
  };
  switch (kind_) {
    case Kind::kVerification:
      serve(contracts::verification::kInit, true);
      serve(contracts::verification::kCheckCard, false);
      break;
    case Kind::kFraud:
      serve(contracts::fraud::kInit, true);
      // Reports concern orders that ended earlier, so they carry no vector clock.
      server_->handle(
          contracts::fraud::kReport, [](rpc::ServerCall&, const contracts::fraud::ReportRequest&) {
            return absl::StatusOr<contracts::fraud::ReportReply>(contracts::fraud::ReportReply());
          });
      break;
    case Kind::kSuggestions:
      serve(contracts::suggestions::kInit, true);
      serve(contracts::suggestions::kSuggest, false);
      serve(contracts::suggestions::kSimilar, false);
      serve(contracts::suggestions::kSearch, false);
      serve(contracts::suggestions::kRecommend, false);
      serve(contracts::suggestions::kIndexStatus, false);
      break;
  }
  rpc::add_clean_up(*server_, *registry_, *metrics_,
                    [this](const std::string& order_id, checkers::Epoch epoch) {
                      const std::lock_guard lock(mutex_);
                      checkers::Epoch& ended = ended_epochs_[order_id];
                      ended = std::max(ended, epoch);
                    });
  const auto port = server_->start();
  BOOKSTORE_CHECK(port.ok(), port.status().ToString());
  address_ = absl::StrCat("127.0.0.1:", *port);
}

void InstrumentedChecker::log_call(const rpc::ServerCall& call, bool init) {
  const rpc::OrderScope& order = call.order();
  const std::lock_guard lock(mutex_);
  const auto ended = ended_epochs_.find(order.order_id);
  if (ended != ended_epochs_.end() && order.epoch <= ended->second) ++late_calls_;
  CallLogEntry& entry =
      call_log_[absl::StrCat(order.order_id, "/", order.epoch.attempt, "/", order.epoch.restart)];
  if (init) entry = {0, static_cast<int>(order.epoch.restart), starts_};
  ++entry.calls;
}

std::map<std::string, InstrumentedChecker::CallLogEntry> InstrumentedChecker::call_log() const {
  const std::lock_guard lock(mutex_);
  return call_log_;
}

InstrumentedChecker::Remaining InstrumentedChecker::remaining() {
  // A stale Init changes no state but makes the registry expire old entries.
  static_cast<void>(registry_->init("unused", {1, 0}, 0));
  return {registry_->size(), registry_->tombstones(), registry_->counters()};
}

}  // namespace bookstore::clean_up
