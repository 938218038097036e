#pragma once

#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "contracts/methods.h"
#include "embedding/vector_cache.h"
#include "rpc/server.h"
#include "suggestions/vectors/vector_search.h"
#include "telemetry/metrics.h"

namespace bookstore::suggestions {

// A model and the vectors that were made with it.
struct QuestionModel {
  // A question as a vector; any thread.
  std::function<std::vector<float>(const std::string&)> encode;
  const VectorSearch* vectors = nullptr;
  // Every book has a vector of this model. Any thread; never waits.
  std::function<bool()> complete;
};

// The method Search: a reader's question is embedded and its nearest books are found. While a new
// model's vectors are incomplete, the question goes to an older model that is still complete, if
// the process has one: a question is compared with vectors of its own model alone. All arguments
// outlive the service, the service outlives the server.
class SearchService {
 public:
  struct Config {
    // Of questions: readers page, and ask alike. 1.5 kB each.
    embedding::VectorCache::Limits vectors = {.entries_max = 10'000, .bytes_max = 24u << 20};
  };
  // `models`: the present one first, then older ones. At least one.
  SearchService(Config config, std::vector<QuestionModel> models, const base::Clock& clock,
                telemetry::Registry& metrics);

  void register_on(rpc::Server& server);

 private:
  using SearchRequest = contracts::suggestions::SearchRequest;
  using SearchReply = contracts::suggestions::SearchReply;

  absl::StatusOr<SearchReply> search(const rpc::ServerCall& call, const SearchRequest& request);
  std::vector<float> vector_of(const QuestionModel& model, const std::string& question);

  const std::vector<QuestionModel> models_;
  const base::Clock& clock_;
  embedding::VectorCache vectors_;
  telemetry::Counter& asked_;
  telemetry::Histogram& encode_ms_;
  telemetry::Histogram& search_ms_;
};

}  // namespace bookstore::suggestions
