#pragma once

#include <cstdint>
#include <string>

#include "base/random.h"
#include "catalogue/book.h"

namespace bookstore::bench {

// Generates synthetic books for benchmarks of a large catalogue: plausible titles, authors,
// subjects, descriptions, prices and stock in six languages, each with a unique ISBN. The sequence
// depends only on the seed, so a smaller catalogue is a prefix of a larger one. Not thread-safe.
class GeneratedCatalogue {
 public:
  explicit GeneratedCatalogue(uint64_t seed) : random_(seed) {}

  // Returns the next book. Ids are "gen_0000001", "gen_0000002" and so on.
  catalogue::Book next();

 private:
  base::SeededRandom random_;
  int64_t count_ = 0;
};

// Formats `book` as one line of a catalogue CSV file, including the newline.
std::string csv_line(const catalogue::Book& book);
// Returns the CSV header line, including the newline.
std::string csv_header();
// Prints the header and `titles` books to stdout. Returns the process exit code.
int print_catalogue(int64_t titles, uint64_t seed);

}  // namespace bookstore::bench
