#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "postgres/pool.h"
#include "suggestions/vectors/store.h"
#include "suggestions/vectors/vector_search.h"

namespace bookstore::suggestions {

// Asks the database questions about one model's vectors whose answers are known: is the operator
// class there, are there as many vectors as counted, are they of length 1, do searches find what is
// there. Each run reads the next kReadMax vectors, beginning anew after the last one, so its cost
// does not grow with the catalogue. One thread.
class SelfTest {
 public:
  static constexpr int64_t kReadMax = 1'000;
  // Vectors of each run that are searched for, the way questions are.
  static constexpr int64_t kCanaries = 5;

  // Both outlive it.
  SelfTest(postgres::Pool& pool, const VectorSearch& search) : pool_(pool), search_(search) {}

  // Empty when all is well, else one sentence for an operator; a status when the database could not
  // be asked.
  absl::StatusOr<std::string> run(const Store::IndexStatus& expected, base::Deadline deadline);

 private:
  absl::StatusOr<std::string> search_for(const postgres::Result& canaries,
                                         base::Deadline deadline) const;

  postgres::Pool& pool_;
  const VectorSearch& search_;
  std::string after_;  // the last book whose vector was read; empty: from the beginning
};

}  // namespace bookstore::suggestions
