#include "suggestions/vectors/vector_loader.h"

#include <algorithm>
#include <thread>

#include "base/status.h"
#include "embedding/bulk.h"
#include "suggestions/vectors/book_text.h"
#include "suggestions/vectors/vector_index.h"

namespace bookstore::suggestions {
namespace {

using suggestions::Store;

// Books per batch: a few seconds of work and 1.5 MB of vectors.
constexpr size_t kBatchSize = 1'000;
constexpr base::DurationMs kLoadStatementTimeoutMs = 60'000;

int cores() {
  return std::max(1, static_cast<int>(std::thread::hardware_concurrency()));
}

}  // namespace

absl::StatusOr<std::unique_ptr<VectorLoader>> VectorLoader::open(
    const embedding::ModelChoice& choice, const std::string& conninfo, postgres::Pool& pool) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto model, embedding::load_chosen(choice));
  if (model.dimension() != Store::kDimension)
    return absl::FailedPreconditionError("the model's embedding dimension must be 384");
  return std::unique_ptr<VectorLoader>(new VectorLoader(std::move(model), conninfo, pool));
}

absl::StatusOr<LoadedVectors> VectorLoader::run(
    const std::function<void(const base::Progress&)>& progress) {
  const base::Clock& clock = pool_.clock();
  const auto deadline = [&] { return base::Deadline::after(clock, kLoadStatementTimeoutMs); };
  BOOKSTORE_RETURN_IF_ERROR(store_.acquire_import_lease(deadline()));
  LoadedVectors loaded;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto status, store_.index_status(deadline()));
  loaded.up_to_date = status.indexed;
  absl::Status computed = compute(status.book_count - status.indexed, loaded, progress);
  if (computed.ok() && status.book_count >= suggestions::VectorIndex::kVectorsMin) {
    const base::SteadyMs started_ms = clock.steady_ms();
    const suggestions::VectorIndex index(conninfo_, model_.revision(), clock);
    BOOKSTORE_RETURN_IF_ERROR(index.build(status.book_count, cores() - 1));
    loaded.indexed = true;
    loaded.index_ms = clock.steady_ms() - started_ms;
  }
  BOOKSTORE_RETURN_IF_ERROR(store_.release_import_lease(deadline()));
  if (!computed.ok()) return computed;
  return loaded;
}

absl::Status VectorLoader::compute(uint64_t missing, LoadedVectors& loaded,
                                   const std::function<void(const base::Progress&)>& progress) {
  const base::Clock& clock = pool_.clock();
  const base::SteadyMs started_ms = clock.steady_ms();
  std::string last;
  while (true) {
    BOOKSTORE_ASSIGN_OR_RETURN(const uint64_t done, load_after(last, [&](size_t texts) {
                                 progress({"vectors", std::min(loaded.computed + texts, missing),
                                           missing, clock.steady_ms() - started_ms});
                               }));
    if (last.empty()) break;
    loaded.computed += done;
    loaded.computed_ms = clock.steady_ms() - started_ms;
    BOOKSTORE_RETURN_IF_ERROR(
        store_.acquire_import_lease(base::Deadline::after(clock, kLoadStatementTimeoutMs)));
  }
  model_.release_pages();
  return absl::OkStatus();
}

// Embeds the next batch of pending books after the position `last` and returns how many were
// computed. Sets `last` to the batch's last position, or to "" if there were none.
absl::StatusOr<uint64_t> VectorLoader::load_after(std::string& last,
                                                  const std::function<void(size_t)>& done) {
  const auto deadline = [&] {
    return base::Deadline::after(pool_.clock(), kLoadStatementTimeoutMs);
  };
  BOOKSTORE_ASSIGN_OR_RETURN(const auto pending, store_.pending(last, kBatchSize, deadline()));
  last = pending.empty() ? "" : pending.back().position;
  std::vector<std::string> texts;
  std::vector<Store::Embedded> books;
  std::vector<Store::Unchanged> unchanged;
  for (const Store::Pending& next : pending) {
    std::string text = suggestions::book_text(next.book);
    std::string hash = suggestions::text_hash(text);
    if (hash == next.stored_hash) {
      unchanged.push_back({next.book.id, next.book_revision});
      continue;
    }
    books.push_back({next.book.id, next.book_revision, std::move(hash), {}});
    texts.push_back(std::move(text));
  }
  BOOKSTORE_ASSIGN_OR_RETURN(auto vectors,
                             embedding::encode_all(model_, texts, static_cast<size_t>(cores()),
                                                   [&](const embedding::BulkProgress& progress) {
                                                     done(progress.done);
                                                     return true;
                                                   }));
  for (size_t i = 0; i < books.size(); ++i) books[i].vector = std::move(vectors[i]);
  BOOKSTORE_RETURN_IF_ERROR(store_.confirm(unchanged, deadline()));
  if (!books.empty()) {
    BOOKSTORE_RETURN_IF_ERROR(store_.save_bulk(books, deadline()));
  }
  return static_cast<uint64_t>(books.size());
}

}  // namespace bookstore::suggestions
