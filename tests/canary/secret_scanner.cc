#include "secret_scanner.h"

#include <algorithm>
#include <bitset>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <set>
#include <sstream>
#include <unordered_map>

#include "base/bytes.h"

namespace bookstore::canary {
namespace {

std::string grouped(const std::string& digits, const std::string& separator) {
  std::string text;
  for (size_t i = 0; i < digits.size(); ++i) {
    if (i > 0 && i % 4 == 0) text += separator;
    text += digits[i];
  }
  return text;
}

std::string to_utf16(const std::string& text, bool little_endian) {
  std::string bytes;
  for (const char c : text) bytes += little_endian ? std::string{c, '\0'} : std::string{'\0', c};
  return bytes;
}

// Returns the base64 encoding of `text` when it starts `offset` bytes after a three-byte boundary
// of a longer input. Omits the characters that depend on neighbouring bytes.
std::string base64_within(const std::string& text, size_t offset) {
  static constexpr char kAlphabet[] =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  const std::string padded = std::string(offset, '\0') + text;
  std::string encoded;
  for (size_t i = 0; i + 3 <= padded.size(); i += 3) {
    const auto byte = [&](size_t at) { return static_cast<unsigned char>(padded[i + at]); };
    const unsigned bits = byte(0) << 16 | byte(1) << 8 | byte(2);
    for (const int shift : {18, 12, 6, 0}) encoded += kAlphabet[bits >> shift & 63];
  }
  return encoded.substr(offset == 0 ? 0 : offset + 1);
}

// Returns `digits` as packed BCD, two digits per byte.
std::string to_bcd(const std::string& digits) {
  std::string bytes;
  for (size_t i = 0; i + 1 < digits.size(); i += 2) {
    bytes += static_cast<char>((digits[i] - '0') << 4 | (digits[i + 1] - '0'));
  }
  return bytes;
}

constexpr int kPrefixHashBits = 18;

// Hashes the four bytes at `bytes` (Knuth's multiplicative hash). Every encoding is longer.
uint32_t prefix_hash(std::string_view bytes) {
  uint32_t prefix = 0;
  std::memcpy(&prefix, bytes.data(), std::min(bytes.size(), sizeof prefix));
  return prefix * 2'654'435'761u >> (32 - kPrefixHashBits);
}

}  // namespace

void SecretScanner::add_number(const std::string& number) {
  encodings_.push_back({"text", number});
  encodings_.push_back({"groups", grouped(number, " ")});
  encodings_.push_back({"groups with hyphens", grouped(number, "-")});
  encodings_.push_back({"groups, percent-encoded", grouped(number, "%20")});
  encodings_.push_back({"groups, plus-encoded", grouped(number, "+")});
  encodings_.push_back({"UTF-16, little", to_utf16(number, true)});
  encodings_.push_back({"UTF-16, big", to_utf16(number, false)});
  encodings_.push_back({"hexadecimal", base::to_hex(number)});
  encodings_.push_back({"BCD", to_bcd(number)});
  for (size_t offset = 0; offset < 3; ++offset) {
    encodings_.push_back({"base64 + " + std::to_string(offset), base64_within(number, offset)});
  }
}

void SecretScanner::add_code(const std::string& code) {
  for (const char* name : {"cvc", "cvv"}) {
    for (const char* separator : {"\":\"", "\": \"", "=", ": ", ": \"", "\\\":\\\"", "=\""}) {
      encodings_.push_back({"code", name + std::string(separator) + code});
    }
  }
}

std::vector<std::string> SecretScanner::find(std::string_view bytes) const {
  // One pass for all encodings, as there are hundreds of them and gigabytes to scan.
  std::unordered_multimap<uint32_t, const Encoding*> by_prefix;
  std::bitset<size_t{1} << kPrefixHashBits> may_match;
  for (const Encoding& encoding : encodings_) {
    by_prefix.emplace(prefix_hash(encoding.bytes), &encoding);
    may_match.set(prefix_hash(encoding.bytes));
  }
  std::set<const Encoding*> matches;
  for (; bytes.size() >= sizeof(uint32_t); bytes.remove_prefix(1)) {
    const uint32_t hash = prefix_hash(bytes);
    if (!may_match[hash]) continue;
    for (auto [at, end] = by_prefix.equal_range(hash); at != end; ++at)
      if (bytes.starts_with(at->second->bytes)) matches.insert(at->second);
  }
  std::vector<std::string> found;
  found.reserve(matches.size());
  for (const Encoding* encoding : matches) found.push_back(encoding->name);
  return found;
}

std::vector<std::string> SecretScanner::find_in_files(const std::filesystem::path& folder) const {
  namespace fs = std::filesystem;
  std::vector<fs::path> files;
  if (fs::is_regular_file(folder)) files.push_back(folder);
  std::error_code error;
  for (fs::recursive_directory_iterator at(folder, error), end; !error && at != end;
       at.increment(error)) {
    std::error_code ignored;
    if (at->is_regular_file(ignored)) files.push_back(at->path());
  }
  std::vector<std::string> found;
  for (const fs::path& path : files) {
    std::ifstream file(path, std::ios::binary);
    if (!file) {
      if (fs::exists(path)) found.push_back(path.string() + ": cannot be read");
      continue;
    }
    std::ostringstream bytes;
    bytes << file.rdbuf();
    for (const std::string& encoding : find(bytes.view()))
      found.push_back(path.string() + ": " + encoding);
  }
  return found;
}

std::vector<std::string> SecretScanner::find_in_memory(pid_t process) const {
  const std::string folder = "/proc/" + std::to_string(process);
  std::ifstream maps(folder + "/maps"), memory(folder + "/mem", std::ios::binary);
  std::vector<std::string> found;
  size_t searched = 0;
  for (std::string line; std::getline(maps, line);) {
    unsigned long from = 0, to = 0;
    char mode[5] = {};
    // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): the count is checked.
    if (std::sscanf(line.c_str(), "%lx-%lx %4s", &from, &to, mode) != 3 || mode[1] != 'w') continue;
    std::string bytes(to - from, '\0');
    memory.clear();
    memory.seekg(static_cast<std::streamoff>(from));
    memory.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
    bytes.resize(static_cast<size_t>(memory.gcount()));  // Short if unmapped meanwhile.
    searched += bytes.size();
    for (const std::string& encoding : find(bytes))
      found.push_back(line.substr(0, 40) + ": " + encoding);
  }
  if (searched == 0) found.push_back("the memory of process " + folder + " cannot be read");
  return found;
}

}  // namespace bookstore::canary
