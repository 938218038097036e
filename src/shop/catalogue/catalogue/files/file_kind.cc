#include "catalogue/files/file_kind.h"

#include <algorithm>
#include <cctype>
#include <string>

namespace bookstore::catalogue {
namespace {

using namespace std::string_view_literals;

constexpr char kSaveAsTable[] = "save it as .xlsx or 'CSV UTF-8' and import that file";
constexpr char kUnpack[] = "unpack it and import the file inside";

struct Signature {
  std::string_view bytes;
  const char* format;
  const char* advice;
};
constexpr Signature kUnsupported[] = {
    {"\xD0\xCF\x11\xE0"sv, "an old or password-protected Excel workbook", kSaveAsTable},
    {"\x1F\x8B"sv, "compressed with gzip", kUnpack},
    {"\xFD\x37\x7A\x58\x5A\0"sv, "compressed with xz", kUnpack},
    {"\x28\xB5\x2F\xFD"sv, "compressed with Zstandard", kUnpack},
    {"BZh91AY"sv, "compressed with bzip2", kUnpack},
    {"7z\xBC\xAF"sv, "a 7-Zip archive", kUnpack},
    {"Rar!\x1A"sv, "a RAR archive", kUnpack},
    {"%PDF-"sv, "a PDF document", "get the list as CSV, .xlsx or ONIX instead"},
    {"{\\rtf"sv, "an RTF document", "get the list as CSV, .xlsx or ONIX instead"}};

absl::Status unsupported_file(const char* format, const char* advice) {
  return absl::InvalidArgumentError(std::string("is ") + format + "; " + advice);
}

absl::StatusOr<FileKind> detect_zip_kind(std::string_view start) {
  constexpr size_t kNameOffset = 30;  // In a local file header (PKWARE APPNOTE, 4.3.7).
  const std::string_view name = start.substr(std::min(start.size(), kNameOffset));
  for (const auto part : {"[Content_Types]"sv, "[trash]"sv, "_rels"sv, "xl/"sv, "docProps"sv,
                          "customXml"sv, "docMetadata"sv}) {
    if (name.starts_with(part)) return FileKind::kTable;
  }
  if (start.find("xl/work") != std::string_view::npos) return FileKind::kTable;
  if (name.starts_with("mimetype") || name.starts_with("Index/") || name.starts_with("Data/"))
    return unsupported_file("an OpenDocument or Numbers file", kSaveAsTable);
  return unsupported_file("a ZIP archive", kUnpack);
}

// Returns the visible ASCII characters in lower case. This drops byte order marks and the zero
// bytes of UTF-16, so markup looks the same in every encoding.
std::string visible_ascii(std::string_view bytes) {
  std::string text;
  for (const unsigned char byte : bytes) {
    if (byte > ' ' && byte < 0x7F) text += static_cast<char>(std::tolower(byte));
  }
  return text;
}

}  // namespace

absl::StatusOr<FileKind> detect_file_kind(std::string_view start) {
  for (const Signature& signature : kUnsupported) {
    if (start.starts_with(signature.bytes))
      return unsupported_file(signature.format, signature.advice);
  }
  if (start.starts_with("PK\x03\x04")) return detect_zip_kind(start);
  const std::string text = visible_ascii(start);
  if (!text.starts_with('<')) return FileKind::kTable;
  const auto has = [&](const char* part) { return text.find(part) != std::string::npos; };
  if (has("onixmessage")) return FileKind::kOnix;
  // Many programs write one of these two formats under the name ".xls".
  if (has("office:spreadsheet")) return unsupported_file("an XML spreadsheet", kSaveAsTable);
  if (has("<html") || text.starts_with("<table")) {
    return unsupported_file("a web page",
                            "download it again, or save its table as .xlsx or 'CSV UTF-8'");
  }
  return FileKind::kOnix;
}

}  // namespace bookstore::catalogue
