#pragma once

#include <string>
#include <string_view>

namespace bookstore::catalogue {

struct DecodedText {
  std::string text;     // UTF-8 without a byte order mark.
  std::string warning;  // Set if the encoding was guessed.
  std::string error;    // Set if the file cannot be read as text ("is a spreadsheet; …").
};

// Detects the encoding of a file to import and converts it to UTF-8. Recognizes UTF-8 and UTF-16 of
// either byte order, with or without a byte order mark. Falls back to Windows-1252, which older
// Western European and American software writes. Mostly valid UTF-8 is returned unchanged, so that
// the importer rejects only the rows with invalid bytes.
DecodedText decode_text(std::string bytes);

}  // namespace bookstore::catalogue
