#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace bookstore::cli {

struct EmbeddedText {
  std::vector<int32_t> ids;
  std::vector<float> embedding;
};

// {"ids":[…],"embedding":[…]} and a newline; each number as short as reads back the same.
// Internal when a number is not finite.
absl::StatusOr<std::string> format_embedded(const EmbeddedText& text);

// The member "text" of a line of JSON; other members are read and left. InvalidArgument says what
// is wrong, never the text.
absl::StatusOr<std::string> parse_embed_line(std::string_view line);

// A line of more bytes is an error.
inline constexpr size_t kEmbedLineBytesMax = 1 << 20;

// Reads lines from `in` to its end, which may be a person's terminal or a large file, and writes a
// line for each to `out`. What is there is embedded together and its lines written at once, so that
// whoever waits for an answer before the next line gets it; at most some hundred lines are held.
// Stops at the first bad line, after the lines before it are written: the error has its number.
// `done` is called with the lines written so far. An error of `embed` or of writing ends it, too.
using EmbedTexts =
    std::function<absl::StatusOr<std::vector<EmbeddedText>>(std::span<const std::string>)>;
absl::Status embed_lines(int in, int out, const EmbedTexts& embed,
                         const std::function<void(uint64_t lines)>& done);

}  // namespace bookstore::cli
