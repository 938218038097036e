#include "orchestrator/admin_api/delete_book_route.h"

#include "catalogue/import/import.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "telemetry/log.h"

namespace bookstore::orchestrator {
namespace {

constexpr base::DurationMs kRemoveMs = 5'000;  // An import may hold locks on the same rows.

void take_off_sale(const Shop& shop, http::Exchange& exchange) {
  const std::string book_id = exchange.request().path_param("id");
  const auto removed = catalogue::remove_book(book_id, shop.pool, shop.within(kRemoveMs));
  if (!removed.ok()) return refuse_read(exchange, removed.status());
  if (!*removed) return refuse(exchange, "no_such_book");
  telemetry::log(telemetry::Level::kInfo, "operator_action",
                 {{"action", "delete_book"}, {"book_id", book_id}});
  exchange.respond({.status = 204});
}

}  // namespace

void add_off_sale_route(AdminRouter& router, const Shop& shop) {
  router.add_blocking(
      "DELETE", "/admin/v1/books/{id}",
      [&shop](const std::shared_ptr<http::Exchange>& exchange) { take_off_sale(shop, *exchange); });
}

}  // namespace bookstore::orchestrator
