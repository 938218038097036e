#pragma once

#include <string>
#include <string_view>

namespace bookstore::catalogue {

struct DecodedText {
  std::string text;    // UTF-8 without a byte order mark
  std::string remark;  // for the file's owner when the encoding was a guess; else empty
  std::string error;   // not empty: this is no text ("is a spreadsheet; …")
};

// The text of a file that some program saved: UTF-8, UTF-16 of either byte order with or without
// its mark, or else Windows-1252, which older programs of Western Europe and America write. A file
// that is UTF-8 but for a few bytes stays UTF-8: whoever reads it refuses those places.
DecodedText decode_text(std::string bytes);

}  // namespace bookstore::catalogue
