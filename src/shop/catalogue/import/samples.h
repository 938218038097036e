#pragma once

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "catalogue/import/book_source.h"
#include "postgres/pool.h"

// The stock of the sample books is invented, so it must never be sold for real money
// (docs/adr/0103). `samples` is the result of open_sample_table(). Both functions block on the
// database, and may run in several processes at once.
namespace bookstore::catalogue {

// Imports the samples, unless the catalogue has a book or withdraw_samples() has ever run. Returns
// the number of imported books.
absl::StatusOr<int64_t> load_samples(BookSource& samples, postgres::Pool& pool);

// Sets the stock of each sample that the owner has not counted to 0, and deletes the book unless
// its title, description or price was changed. Only the first call on a database has an effect.
// Returns a summary for the owner, or "" if no sample was found.
absl::StatusOr<std::string> withdraw_samples(BookSource& samples, postgres::Pool& pool);

}  // namespace bookstore::catalogue
