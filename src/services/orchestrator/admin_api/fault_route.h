#pragma once

#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// /admin/v1/play: who keeps a platform that was started for it (`up --play`) may break its
// processes. The supervisor owns them, so it is asked at `shop.play` ("SECRET@127.0.0.1:PORT");
// without one every operator is refused, with the reason.
void add_play_route(AdminRouter& router, const Shop& shop);

}  // namespace bookstore::orchestrator
