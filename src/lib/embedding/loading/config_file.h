#pragma once

#include <string_view>

#include "json/field.h"

namespace bookstore::embedding {

// Calls json::read_fields() for the file `name` of a model folder.
template <class Read>
auto read_config_file(std::string_view name, std::string_view text, Read read) {
  // A tokenizer.json with a million tokens is about 30 MB.
  return json::read_fields(text, {.max_bytes = 64 << 20, .round_large_numbers = true}, read, name);
}

}  // namespace bookstore::embedding
