#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/random.h"

namespace bookstore::bench {

// Input texts for `bench embedding`, built from the words of a catalogue.

// Returns the text that the suggestions service embeds for each book of a CSV file such as
// data/catalogue.csv. Skips invalid rows. Returns InvalidArgument for a bad header or a file
// without books.
absl::StatusOr<std::vector<std::string>> catalogue_texts(const std::filesystem::path& file);

// Returns `count` texts of consecutive words of `from`. Target lengths are uniformly distributed
// between `tokens_min` and `tokens_max` tokens. `count_tokens` returns the number of tokens of a
// word.
std::vector<std::string> mixed_texts(const std::vector<std::string>& from, size_t count,
                                     size_t tokens_min, size_t tokens_max,
                                     const std::function<size_t(const std::string&)>& count_tokens,
                                     base::Random& random);

// Returns `count` sequences of `words` consecutive words of `from`, at random positions.
std::vector<std::string> word_runs(const std::vector<std::string>& from, size_t count, size_t words,
                                   base::Random& random);

}  // namespace bookstore::bench
