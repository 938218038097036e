#include <functional>

#include "catalogue/import/text_encoding.h"
#include "orchestrator/admin_api/fraud/fraud_call.h"
#include "orchestrator/admin_api/fraud/fraud_json.h"
#include "orchestrator/admin_api/fraud/fraud_routes.h"
#include "orchestrator/middleware/problems.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;

// A promotion scores the stored orders with the model.
constexpr base::DurationMs kPromotionTimeoutMs = 25'000;

void list_models(const RouteContext& context, const ExchangePtr& exchange) {
  call_fraud(context, exchange, contracts::fraud::kListModels, {},
             [exchange](const contracts::fraud::ListModelsReply& reply) {
               json::Array items;
               for (const auto& model : reply.models()) items.push_back(model_json(model));
               exchange->respond(
                   http::json_response(200, json::Object{{"rules_version", reply.rules_version()},
                                                         {"items", std::move(items)}}));
             });
}

void promote_model(const RouteContext& context, const ExchangePtr& exchange) {
  contracts::fraud::PromoteModelRequest request;
  request.set_version(std::string(exchange->request().path_param("version")));
  if (!catalogue::printable(request.version())) return respond_error(*exchange, "no_such_model");
  call_fraud(
      context, exchange, contracts::fraud::kPromoteModel, request,
      [exchange](const auto&) { exchange->respond({.status = 204}); }, kPromotionTimeoutMs);
}

void demote_model(const RouteContext& context, const ExchangePtr& exchange) {
  call_fraud(context, exchange, contracts::fraud::kDemoteModel, {},
             [exchange](const auto&) { exchange->respond({.status = 204}); });
}

}  // namespace

void add_fraud_model_routes(AdminRouter& router, const RouteContext& context) {
  router.add("GET", "/admin/v1/fraud/models", std::bind_front(list_models, std::cref(context)));
  router.add("POST", "/admin/v1/fraud/models/{version}/promote",
             std::bind_front(promote_model, std::cref(context)));
  router.add("POST", "/admin/v1/fraud/models/demote",
             std::bind_front(demote_model, std::cref(context)));
}

}  // namespace bookstore::orchestrator
