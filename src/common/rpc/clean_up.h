#pragma once

#include <functional>
#include <string>

#include "absl/status/status.h"
#include "bookstore/common/v1/common.pb.h"
#include "checkers/order_registry.h"
#include "rpc/server.h"
#include "telemetry/metrics.h"

namespace bookstore::rpc {

// Helpers for the checkers (the verification, fraud and suggestions services), which keep an
// order's data from its first call, Init, to its last. The data belongs to one epoch: the pair
// (attempt, restart) that identifies one run of the order's checks.

// Returns the map key "<order id>/<attempt>/<restart>".
std::string key_text(const common::v1::OrderKey& order);
std::string key_text(const std::string& order_id, checkers::Epoch epoch);

// A call to a checker names its order twice: in the message, and in the metadata that carries the
// vector clock. Returns InvalidArgument `order_mismatch` if they differ or the message names none.
// A call without that metadata passes.
absl::Status check_same_order(const ServerCall& call, const common::v1::OrderKey& order);

// Returns FailedPrecondition `unknown_order`: this checker has no data for the order and epoch.
absl::Status unknown_order();

// Returns ResourceExhausted `too_many_orders`, for an Init that exceeds the checker's capacity.
absl::Status too_many_orders();

// Callback that lets the service free its own data for one epoch (run of an order's checks) once
// that is sealed, replaced, cleared or expired. It runs on a gRPC thread without the registry's
// lock, must not block, and may run more than once for an epoch.
using OnDropped = std::function<void(const std::string& order_id, checkers::Epoch epoch)>;
// Registers the bookstore.clean_up.v1.CleanUp service, through which the orchestrator removes
// finished orders from a checker (the verification, fraud or suggestions service): Seal stops an
// order's calls and returns its events, and Clear deletes its state. A request must list 1 to 32
// orders, or it fails with InvalidArgument. Also exports the registry's gauges and counters.
//
// Call it before the server starts. The registry and `metrics` must outlive the server.
void add_clean_up(Server& server, checkers::OrderRegistry& registry, telemetry::Registry& metrics,
                  OnDropped on_dropped = nullptr);

}  // namespace bookstore::rpc
