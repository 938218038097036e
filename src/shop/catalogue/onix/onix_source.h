#pragma once

#include <cstdint>
#include <istream>
#include <memory>

#include "absl/status/statusor.h"
#include "catalogue/import/book_source.h"

namespace bookstore::catalogue {

// Returns a source of the products in an ONIX for Books message (release 2.1, 3.0 or 3.1, with
// reference or short tags). It holds one product in memory at a time and never seeks. `input` must
// outlive it. `size_bytes` serves only fraction_read() and is 0 if unknown.
//
// Every row has `by_isbn` set, except that of a book with another GTIN, and no row has a stock
// count. The row of a block update may lack a title or a price. A damaged product is a RowProblem,
// whose label includes its ordinal and record reference. A truncated message fails in next().
//
// Returns InvalidArgument if the input is not an ONIX message, declares XML entities or has an
// unknown encoding.
absl::StatusOr<std::unique_ptr<BookSource>> open_onix(std::istream& input, uint64_t size_bytes,
                                                      const SourceOptions& options);

}  // namespace bookstore::catalogue
