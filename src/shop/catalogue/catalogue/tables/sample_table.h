#pragma once

#include <memory>

#include "catalogue/import/book_source.h"

namespace bookstore::catalogue {

// Opens data/catalogue.csv, which is compiled into the program. Thread-safe.
std::unique_ptr<BookSource> open_sample_table();

}  // namespace bookstore::catalogue
