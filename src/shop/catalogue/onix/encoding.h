#pragma once

#include <iconv.h>

#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace bookstore::catalogue::onix {

// Converts the bytes of a message to UTF-8, and repairs the faults that real feeds often have.
// Suppliers assemble feeds from records of many origins, so the declared encoding is verified for
// each record. Not thread-safe.
class Decoder {
 public:
  // `start` is the beginning of the file. Returns InvalidArgument for an unknown encoding.
  static absl::StatusOr<Decoder> detect(std::string_view start);

  // Returns the next part of the file in an encoding in which markup is ASCII: UTF-16 is converted,
  // and other encodings are unchanged.
  std::string with_ascii_markup(std::string_view bytes);

  struct Record {
    std::string xml;     // UTF-8.
    std::string repair;  // A warning for the bookseller; empty if the text was intact.
  };
  // Decodes one record of the output of with_ascii_markup(). Reads invalid UTF-8 as Windows-1252,
  // replaces control characters with spaces and escapes an '&' that starts no reference.
  Record decode_record(std::string_view bytes);

 private:
  using Converter = std::unique_ptr<void, int (*)(iconv_t)>;
  static Converter open(const std::string& encoding);
  Decoder() = default;
  void append_windows_1252(char byte, std::string& text);
  std::string decode_mixed(std::string_view bytes);
  size_t append_reference(std::string_view rest, Record& record);

  Converter stream_{nullptr, iconv_close};    // Set if the whole file must be converted.
  Converter declared_{nullptr, iconv_close};  // Set for any other encoding than UTF-8.
  Converter windows_1252_{nullptr, iconv_close};
  size_t unit_bytes_ = 1;
  std::string incomplete_;  // The end of the last part, if it was inside a character.
};

}  // namespace bookstore::catalogue::onix
