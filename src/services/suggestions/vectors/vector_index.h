#pragma once

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "postgres/connection.h"

namespace bookstore::suggestions {

// Returns true if the revision has 1 to 200 characters, all of them letters, digits or "._:-+/".
// This makes it safe to use as a literal in SQL, where it cannot be a parameter.
bool is_valid_revision(const std::string& model_revision);
// CHECKs is_valid_revision().
void check_revision(const std::string& model_revision);

// Manages the partial HNSW index over one model's embeddings (halfvec, inner product). The index is
// built after the embeddings are loaded, without blocking readers. Writers wait only if the role
// does not own the table, as the service's role does not. Each
// call opens its own connection. Not thread-safe.
class VectorIndex {
 public:
  // Minimum number of embeddings for building an index. Below it, an exact scan takes up to 4 ms;
  // from there on the index takes less than half of that (docs/adr/0017).
  static constexpr uint64_t kVectorsMin = 2'000;
  // The HNSW parameters m (links per node) and ef_construction (candidate list size).
  static constexpr int kLinks = 16;
  static constexpr int kEfConstruction = 256;
  static constexpr base::DurationMs kBuildTimeoutMs = 3'600'000;

  // `model_revision` must pass check_revision(). `clock` must outlive this object.
  VectorIndex(std::string conninfo, std::string model_revision, const base::Clock& clock);

  // Returns true if the index exists, is valid and has the expected operator class.
  absl::StatusOr<bool> usable() const;
  // Like usable(), but for any model and on an existing connection.
  static absl::StatusOr<bool> usable(postgres::Connection& connection,
                                     const std::string& model_revision, base::Deadline deadline);
  // Builds the index unless it is usable or already being built. Blocks for up to kBuildTimeoutMs.
  // `vector_count` is the number of embeddings and determines maintenance_work_mem. `workers` is
  // the number of additional parallel workers. Retries without them if the server runs out of
  // shared memory.
  absl::Status build(uint64_t vector_count, int workers) const;

  const std::string& name() const { return name_; }

 private:
  const std::string conninfo_;
  const std::string model_revision_;
  const std::string name_;  // Without the schema prefix.
  const base::Clock& clock_;
};

}  // namespace bookstore::suggestions
