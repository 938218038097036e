#pragma once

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

}  // namespace bookstore::catalogue
