#include "suggestions/search_service.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/status.h"
#include "catalogue/book_names.h"
#include "rpc/call_context.h"
#include "telemetry/throttle.h"

namespace bookstore::suggestions {
namespace {

namespace api = contracts::suggestions;

// The HTTP API allows 200 characters, each of at most four bytes.
constexpr size_t kQueryBytesMax = 800;
// Searches slower than this are noticeable to shoppers and are logged.
constexpr base::DurationMs kSlowMs = 200;
constexpr base::DurationMs kSlowLogIntervalMs = 5'000;

absl::Status check(const api::SearchRequest& request) {
  if (request.limit() < 1 || request.limit() > VectorSearch::kNearestMax)
    return rpc::make_error(absl::StatusCode::kInvalidArgument, "bad_limit",
                           "limit must be 1 to 100");
  if (request.query().empty() || request.query().size() > kQueryBytesMax)
    return rpc::make_error(absl::StatusCode::kInvalidArgument, "bad_query",
                           "the query must be 1 to 800 bytes long");
  return absl::OkStatus();
}

catalogue::Filters filters_of(const api::SearchRequest& request) {
  catalogue::Filters filters;
  if (request.has_language()) filters.language = request.language();
  if (request.has_subject()) filters.subject = request.subject();
  if (request.has_price_minor_max()) filters.price_minor_max = request.price_minor_max();
  if (request.has_author()) filters.author = request.author();
  if (request.has_publisher()) filters.publisher = request.publisher();
  if (request.has_series()) filters.series = request.series();
  if (!request.binding().empty())
    filters.binding = catalogue::from_name<catalogue::Binding>(request.binding());
  filters.condition = catalogue::from_name<catalogue::Condition>(request.condition());
  if (!request.availability().empty())
    filters.availability = catalogue::from_name<catalogue::Availability>(request.availability());
  filters.in_stock = request.in_stock();
  return filters;
}

}  // namespace

SearchService::SearchService(Config config, std::vector<QueryModel> models,
                             const base::Clock& clock, telemetry::Registry& metrics)
    : models_(std::move(models)),
      multilingual_model_(std::move(config.multilingual_model)),
      clock_(clock),
      query_cache_(config.query_cache),
      queries_(metrics.counter("bookstore_suggestions_search_queries_total",
                               "Search queries, including embedding cache hits.")),
      encode_seconds_(metrics.histogram("bookstore_suggestions_query_embedding_duration_seconds",
                                        "Time to embed a search query on a cache miss.")),
      search_seconds_(metrics.histogram("bookstore_suggestions_vector_search_duration_seconds",
                                        "Time to find the books nearest to a search query.")) {
  BOOKSTORE_CHECK(!models_.empty());
}

void SearchService::register_on(rpc::Server& server) {
  server.handle(api::kSearch, [this](rpc::ServerCall& call, const SearchRequest& request) {
    return search(call, request);
  });
}

absl::StatusOr<SearchService::SearchReply> SearchService::search(const rpc::ServerCall& call,
                                                                 const SearchRequest& request) {
  BOOKSTORE_RETURN_IF_ERROR(check(request));
  queries_.increment();
  auto model = std::find_if(models_.begin(), models_.end(),
                            [](const QueryModel& each) { return each.complete(); });
  if (model == models_.end()) model = models_.begin();
  BOOKSTORE_ASSIGN_OR_RETURN(SearchReply reply, search_with(*model, request, call.deadline()));
  if (multilingual_model_) {
    BOOKSTORE_ASSIGN_OR_RETURN(*reply.mutable_multilingual(),
                               search_with(*multilingual_model_, request, call.deadline()));
  }
  return reply;
}

absl::StatusOr<SearchService::SearchReply> SearchService::search_with(const QueryModel& model,
                                                                      const SearchRequest& request,
                                                                      base::Deadline deadline) {
  const bool complete = model.complete();
  const std::vector<float> vector = embed_query(model, request.query());
  const base::SteadyMs started_ms = clock_.steady_ms();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto hits, model.vectors->nearest(vector, filters_of(request),
                                                                     request.limit(), deadline));
  const base::DurationMs duration_ms = clock_.steady_ms() - started_ms;
  search_seconds_.observe(static_cast<double>(duration_ms) / 1'000);
  if (duration_ms > kSlowMs) {
    telemetry::Throttle("search_slow", "", kSlowLogIntervalMs)
        .log(telemetry::Level::kWarning, {{"ms", std::to_string(duration_ms)},
                                          {"mode", model.vectors->indexed() ? "index" : "scan"},
                                          {"model", model.vectors->model_revision()}});
  }
  SearchReply reply;
  for (const Neighbour& hit : hits) {
    auto* out = reply.add_hits();
    out->set_book_id(hit.book_id);
    out->set_similarity(hit.similarity);
  }
  reply.set_complete(complete);
  auto& thresholds = *reply.mutable_thresholds();
  thresholds.set_top_min(model.thresholds.top_min);
  thresholds.set_unknown_query_top_min(model.thresholds.unknown_query_top_min);
  thresholds.set_hit_min(model.thresholds.hit_min);
  return reply;
}

std::vector<float> SearchService::embed_query(const QueryModel& model, const std::string& query) {
  return query_cache_.get(model.vectors->model_revision(), query, [&](const std::string& text) {
    const base::SteadyMs started_ms = clock_.steady_ms();
    auto vector = model.encode(text);
    encode_seconds_.observe(static_cast<double>(clock_.steady_ms() - started_ms) / 1'000);
    return vector;
  });
}

}  // namespace bookstore::suggestions
