#include "inventory/service.h"

#include "contracts/methods.h"
#include "participant/service.h"

namespace bookstore::inventory {
namespace {

namespace wire = contracts::inventory;

void fill(const wire::PrepareOrder& from, OrderCall& to) {
  for (const auto& line : from.lines()) to.lines.push_back({line.book_id(), line.quantity()});
}
void fill(const wire::FinishOrder&, OrderCall&) {}

}  // namespace

void add_service(rpc::Server& server, Store& store, telemetry::Registry& metrics) {
  const auto add = [&](const auto& method, Phase phase) {
    participant::add_method<OrderCall>(
        server, {metrics, "inventory", phase}, method, phase,
        [](const auto& from, OrderCall& to) { fill(from, to); },
        [&store](const auto&... arguments) { return store.call(arguments...); });
  };
  add(wire::kPrepare, Phase::kPrepare);
  add(wire::kCommit, Phase::kCommit);
  add(wire::kAbort, Phase::kAbort);
}

}  // namespace bookstore::inventory
