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
  const auto add = [&](const auto& method, Ask ask) {
    participant::add_method<OrderCall>(
        server, {metrics, "inventory", ask}, method, ask,
        [](const auto& from, OrderCall& to) { fill(from, to); },
        [&store](auto... arguments) { return store.call(arguments...); });
  };
  add(wire::kPrepare, Ask::kPrepare);
  add(wire::kCommit, Ask::kCommit);
  add(wire::kAbort, Ask::kAbort);
}

}  // namespace bookstore::inventory
