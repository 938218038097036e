#pragma once

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "postgres/connection.h"

namespace bookstore::suggestions {

// A revision stands in statements, where it cannot be a parameter: CHECKs that it has letters,
// digits and "._:-+/" alone.
void check_revision(const std::string& model_revision);

// The HNSW index over one model's vectors, in half precision, by inner product. It is made after
// the vectors are loaded, while readers and writers go on. One thread at a time; a connection of
// its own for each call.
class VectorIndex {
 public:
  // Comparing with fewer takes 4 ms at most and misses nothing; from here on the index takes less
  // than half of that (docs/measurements/search.md).
  static constexpr uint64_t kVectorsMin = 2'000;
  // HNSW's links of a vector, and candidates looked at to choose them.
  static constexpr int kLinks = 16;
  static constexpr int kEfConstruction = 256;
  static constexpr base::DurationMs kBuildMs = 3'600'000;

  // `model_revision` as for VectorSearch. The clock outlives the index.
  VectorIndex(std::string conninfo, std::string model_revision, const base::Clock& clock);

  // Whether it is there, whole and of the right operator class.
  absl::StatusOr<bool> usable() const;
  // The same of any model's, asked over a connection that is there.
  static absl::StatusOr<bool> usable(postgres::Connection& connection,
                                     const std::string& model_revision, base::Deadline deadline);
  // Makes it if it is not usable; `vectors` decides how much memory the server may take, `workers`
  // how many processes beside one. Where the server's shared memory is too small for those it is
  // made by one alone.
  absl::Status build(uint64_t vectors, int workers) const;

  const std::string& name() const { return name_; }

 private:
  const std::string conninfo_;
  const std::string model_revision_;
  const std::string name_;  // within the schema
  const base::Clock& clock_;
};

}  // namespace bookstore::suggestions
