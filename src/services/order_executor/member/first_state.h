#pragma once

#include <cstdint>
#include <vector>

#include "cluster_record/cluster_record.h"
#include "order_executor/state_machine/order_state_machine.h"

namespace bookstore::order_executor {

// Builds the state of a new cluster's first snapshot from the unfinished order rows, which must be
// sorted by executor_index (docs/protocol.md D3). Each order gets the index of its row, so that
// projecting it changes nothing. Skips a row that cluster_record::begin_new_cluster() has not
// numbered; the leader's comparison then reports it.
OrderStateMachine first_state(const cluster_record::ClusterRow& cluster,
                              const std::vector<cluster_record::OrderRow>& rows,
                              uint32_t format = kFormat);

}  // namespace bookstore::order_executor
