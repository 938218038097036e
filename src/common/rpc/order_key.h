#pragma once

#include <string>

#include "absl/status/status.h"
#include "bookstore/common/v1/common.pb.h"
#include "rpc/server.h"

// Helpers for the checkers (the verification, fraud and suggestions services), which keep an
// order's data from its first call, Init, to its last. The data belongs to one epoch: the pair
// (attempt, restart) that identifies one run of the order's checks.
namespace bookstore::rpc {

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

}  // namespace bookstore::rpc
