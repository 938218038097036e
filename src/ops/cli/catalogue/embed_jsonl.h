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

// The token ids and embedding of one text. This file implements the JSON Lines input and output of
// `./bookstore embed`.
struct EmbeddedText {
  std::vector<int32_t> ids;
  std::vector<float> embedding;
};

// Returns {"ids":[…],"embedding":[…]} and a newline, with each number in its shortest round-trip
// form. Returns Internal if a number is not finite.
absl::StatusOr<std::string> format_embedded(const EmbeddedText& text);

// Returns the "text" member of a JSON line and ignores other members. Returns InvalidArgument for
// an invalid line; the message never includes the text.
absl::StatusOr<std::string> parse_embed_line(std::string_view line);

// Maximum length of an input line, inclusive and without the newline. A longer line is invalid.
inline constexpr size_t kEmbedLineBytesMax = 1 << 20;

// Embeds a batch of texts and returns one result per text.
using EmbedTexts =
    std::function<absl::StatusOr<std::vector<EmbeddedText>>(std::span<const std::string>)>;
// Reads JSON lines from the descriptor `in` until EOF and writes one line for each to `out`.
// Available lines are embedded together, at most 256 at a time, and written immediately, so an
// interactive caller receives each result before it sends the next line. After each batch, calls
// `on_progress` with the number of lines written so far. Both callbacks run on the calling thread.
// Stops at the first invalid line, after writing the earlier ones, and returns an error with its
// line number. Also stops if `embed` or I/O fails.
absl::Status embed_lines(int in, int out, const EmbedTexts& embed,
                         const std::function<void(uint64_t lines)>& on_progress);

}  // namespace bookstore::cli
