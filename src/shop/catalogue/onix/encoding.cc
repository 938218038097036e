#include "catalogue/onix/encoding.h"

#include <cerrno>
#include <charconv>

#include "absl/strings/ascii.h"
#include "base/text/utf8.h"

namespace bookstore::catalogue::onix {
namespace {

constexpr char kControlRepair[] = "has control characters, which were replaced with spaces";

// Converts `bytes` and leaves an incomplete last character in it. An invalid code unit becomes
// U+FFFD.
std::string convert(iconv_t converter, std::string_view& bytes, size_t unit_bytes) {
  std::string text;
  char* in = const_cast<char*>(bytes.data());  // iconv does not modify its input.
  size_t in_left = bytes.size();
  while (in_left >= unit_bytes) {
    char buffer[4096];
    char* out = buffer;
    size_t out_left = sizeof buffer;
    const bool failed = iconv(converter, &in, &in_left, &out, &out_left) == static_cast<size_t>(-1);
    const int error = failed ? errno : 0;
    text.append(buffer, out);
    if (error == EINVAL) break;
    if (error == 0 || error == E2BIG || in_left < unit_bytes) continue;
    base::utf8::append(base::utf8::kReplacementCharacter, text);
    in += unit_bytes;
    in_left -= unit_bytes;
  }
  bytes.remove_prefix(bytes.size() - in_left);
  return text;
}

bool is_utf8(std::string_view text) {
  for (size_t at = 0; at < text.size(); ++at) {
    if (static_cast<unsigned char>(text[at]) < 0x80) continue;
    const base::utf8::CodePoint next = base::utf8::decode_first(text.substr(at));
    if (!next.valid) return false;
    at += next.size - 1;
  }
  return true;
}

// Returns the encoding in the XML declaration in upper case, or an empty string.
std::string declared_encoding(std::string_view start) {
  const size_t begin = start.find("<?xml");
  if (begin == std::string_view::npos || begin != start.find('<')) return "";
  const std::string_view declaration = start.substr(begin, start.find('>', begin) - begin);
  const size_t quote = declaration.find_first_of("\"'", declaration.find("encoding"));
  if (quote == std::string_view::npos) return "";
  std::string name;
  for (const char c : declaration.substr(quote + 1, 40)) {
    if (!absl::ascii_isalnum(c) && c != '-' && c != '_') break;
    name += absl::ascii_toupper(c);
  }
  return name;
}

// NUL is excluded, because it indicates lost data rather than pasted text.
bool is_stray_control(uint32_t code) {
  return code > 0 && code < 0x20 && code != '\t' && code != '\n' && code != '\r';
}

}  // namespace

Decoder::Converter Decoder::open(const std::string& encoding) {
  const iconv_t converter = iconv_open("UTF-8", encoding.c_str());
  return {reinterpret_cast<intptr_t>(converter) == -1 ? nullptr : converter, iconv_close};
}

absl::StatusOr<Decoder> Decoder::detect(std::string_view start) {
  Decoder decoder;
  decoder.windows_1252_ = open("WINDOWS-1252");
  std::string name = declared_encoding(start);
  const bool big_endian = start.starts_with("\xFE\xFF") || start.starts_with('\0');
  if (big_endian || start.starts_with("\xFF\xFE") || (start.size() > 1 && start[1] == '\0')) {
    name = big_endian ? "UTF-16BE" : "UTF-16LE";
    decoder.unit_bytes_ = 2;
  } else if (name.empty() || name.starts_with("UTF") || name == "UNICODE" ||
             name.ends_with("ASCII")) {
    name = "";  // Includes 8-bit files that declare UTF-16, which .NET programs often write.
  } else if (name == "ISO-8859-1" || name == "LATIN1" || name == "LATIN-1" || name == "ANSI") {
    name = "WINDOWS-1252";  // A superset, as in the WHATWG Encoding Standard.
  }
  if (!decoder.windows_1252_) return absl::InternalError("iconv failed to load Windows-1252");
  if (name.empty()) return decoder;
  const bool whole_file = decoder.unit_bytes_ == 2 || name.starts_with("ISO-2022");
  Converter& converter = whole_file ? decoder.stream_ : decoder.declared_;
  converter = open(name);
  if (converter) return decoder;
  return absl::InvalidArgumentError("line 1: the encoding " + name +
                                    " is unknown; convert the file to UTF-8");
}

std::string Decoder::with_ascii_markup(std::string_view bytes) {
  if (!stream_) return std::string(bytes);
  incomplete_ += bytes;
  std::string_view rest = incomplete_;
  std::string text = convert(stream_.get(), rest, unit_bytes_);
  incomplete_.erase(0, incomplete_.size() - rest.size());
  return text;
}

void Decoder::append_windows_1252(char byte, std::string& text) {
  std::string_view bytes(&byte, 1);
  text += convert(windows_1252_.get(), bytes, 1);
}

std::string Decoder::decode_mixed(std::string_view bytes) {
  std::string text;
  while (!bytes.empty()) {
    const base::utf8::CodePoint next = base::utf8::decode_first(bytes);
    if (next.valid) text += bytes.substr(0, next.size);
    if (!next.valid) append_windows_1252(bytes[0], text);
    bytes.remove_prefix(next.size);
  }
  return text;
}

// Appends the start of `rest`, which is '&', and returns the number of bytes that it consumed.
size_t Decoder::append_reference(std::string_view rest, Record& record) {
  size_t end = rest.starts_with("&#") ? 2 : 1;
  while (end < rest.size() && absl::ascii_isalnum(rest[end])) ++end;
  if (end == 1 || end == rest.size() || rest[end] != ';') {
    record.xml += "&amp;";
    record.repair = "has an unescaped '&', which was read as text";
    return 1;
  }
  uint32_t code = 0;
  if (rest[1] == '#') {
    const bool hexadecimal = rest[2] == 'x';
    std::from_chars(&rest[hexadecimal ? 3 : 2], &rest[end], code, hexadecimal ? 16 : 10);
  }
  if (is_stray_control(code)) {
    record.xml += ' ';
    record.repair = kControlRepair;
  } else if (code >= 0x80 && code < 0xA0) {
    append_windows_1252(static_cast<char>(code), record.xml);  // As in HTML: &#146; is ’.
  } else {
    record.xml += rest.substr(0, end + 1);
  }
  return end + 1;
}

Decoder::Record Decoder::decode_record(std::string_view bytes) {
  Record record;
  std::string converted;
  // Text in a legacy encoding is almost never valid UTF-8, so validity overrides the declaration.
  if (!is_utf8(bytes)) {
    converted = declared_ ? convert(declared_.get(), bytes, 1) : decode_mixed(bytes);
    if (!declared_ || converted.find("\uFFFD") != std::string::npos)
      record.repair = "has bytes that are invalid in the file's encoding; check accented letters";
    bytes = converted;
  }
  record.xml.reserve(bytes.size());
  bool in_cdata = false;
  while (!bytes.empty()) {
    const char c = bytes[0];
    if (c == '<' && bytes.starts_with("<![CDATA[")) in_cdata = true;
    if (c == ']' && bytes.starts_with("]]>")) in_cdata = false;
    if (c == '&' && !in_cdata) {
      bytes.remove_prefix(append_reference(bytes, record));
      continue;
    }
    const bool control = is_stray_control(static_cast<unsigned char>(c));
    if (control) record.repair = kControlRepair;
    record.xml += control ? ' ' : c;
    bytes.remove_prefix(1);
  }
  return record;
}

}  // namespace bookstore::catalogue::onix
