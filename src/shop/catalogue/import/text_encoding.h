#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace bookstore::catalogue {

struct DecodedText {
  // UTF-8 without a byte order mark. May contain invalid bytes; see decode_text().
  std::string text;
  std::string warning;  // Set if the encoding was guessed.
  std::string error;    // Set if the file cannot be read as text ("is a spreadsheet; …").
};

// Detects the encoding of a file to import and converts it to UTF-8. Recognizes UTF-8 and UTF-16 of
// either byte order, with or without a byte order mark. Falls back to Windows-1252, which older
// Western European and American software writes. Input counts as UTF-8 if it has a UTF-8 byte order
// mark or no more invalid bytes than multi-byte sequences. Its invalid bytes are kept, so that the
// importer rejects only the rows with invalid bytes.
DecodedText decode_text(std::string bytes);

// Text validation for CSV fields and catalogue request parameters.

// Returns true if `text` is valid UTF-8 (RFC 3629) without ASCII control characters.
bool printable(std::string_view text);

// Returns the number of code points in `text`, or nullopt if it is not printable().
std::optional<size_t> count_characters(std::string_view text);

}  // namespace bookstore::catalogue
