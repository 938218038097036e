#include "keys/platform_key.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <optional>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "base/bytes.h"
#include "base/check.h"
#include "base/file.h"
#include "base/status.h"
#include "crypto/hash.h"

namespace bookstore::keys {
namespace {

constexpr size_t kKeyFileBytesMax = 4'096;

// The lookup key is the concatenation of the keys that version 1 derives for these purposes.
// Databases older than key versions hold hashes under all but the first, from which the keys for
// all other purposes are derived.
constexpr auto kLookupPurposes = std::to_array<std::string_view>(
    {"lookup", "orders customer", "orders key scope", "orders idempotency key", "key check"});

int hex_digit(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  if (c >= 'A' && c <= 'F') return c - 'A' + 10;
  return -1;
}

class File {
 public:
  explicit File(int fd) : fd_(fd) {}
  ~File() {
    if (fd_ >= 0) close(fd_);
  }
  File(const File&) = delete;
  File& operator=(const File&) = delete;
  bool is_open() const { return fd_ >= 0; }
  int fd() const { return fd_; }

 private:
  int fd_;
};

absl::Status file_error(const std::filesystem::path& file, std::string_view message) {
  return absl::FailedPreconditionError(
      absl::StrCat("key file ", file.string(), ": ", base::absl_view(message)));
}

absl::Status check_owner_and_mode(int fd, const std::filesystem::path& file) {
  struct stat info {};
  if (fstat(fd, &info) != 0) return file_error(file, strerror(errno));
  if (!S_ISREG(info.st_mode)) return file_error(file, "is not a regular file");
  if (geteuid() != 0 && info.st_uid != geteuid() && info.st_uid != 0) {
    return file_error(file, "is owned by another user");
  }
  if (!crypto::is_private_file(info.st_uid, info.st_mode)) {
    return file_error(file, "is accessible to other users: run chmod 600 on it");
  }
  return absl::OkStatus();
}

std::optional<crypto::Secret> parse_hex(std::string_view text, size_t bytes) {
  if (text.size() != 2 * bytes) return std::nullopt;
  std::string key;
  key.reserve(bytes);
  for (size_t i = 0; i < text.size(); i += 2) {
    const int high = hex_digit(text[i]);
    const int low = hex_digit(text[i + 1]);
    if (high < 0 || low < 0) {
      crypto::secure_zero(key);
      return std::nullopt;
    }
    key.push_back(static_cast<char>(high << 4 | low));
  }
  return crypto::Secret(std::move(key));
}

constexpr char kMalformedKey[] =
    "must contain exactly 64 hex digits, or the complete text that './bookstore keys' wrote";

}  // namespace

absl::StatusOr<crypto::Secret> read_key_text(const std::filesystem::path& file) {
  const File in(::open(file.c_str(), O_RDONLY | O_CLOEXEC));
  if (!in.is_open()) return file_error(file, strerror(errno));
  BOOKSTORE_RETURN_IF_ERROR(check_owner_and_mode(in.fd(), file));
  std::string text(kKeyFileBytesMax, '\0');  // A longer file is cut off and fails to parse.
  size_t size = 0;
  while (size < text.size()) {
    const ssize_t bytes_read = read(in.fd(), text.data() + size, text.size() - size);
    if (bytes_read < 0 && errno == EINTR) continue;
    if (bytes_read < 0) return file_error(file, strerror(errno));
    if (bytes_read == 0) break;
    size += static_cast<size_t>(bytes_read);
  }
  text.resize(size);
  return crypto::Secret(std::move(text));
}

absl::Status create_key_file(const std::filesystem::path& file) {
  std::string key = crypto::random_bytes(kPlatformKeySize);
  std::string text = base::to_hex(key) + "\n";
  const absl::Status status = base::write_file(file, text, {.mode = 0600, .overwrite = false});
  crypto::secure_zero(key);
  crypto::secure_zero(text);
  if (status.ok() || absl::IsAlreadyExists(status)) return absl::OkStatus();
  return file_error(file, base::view(status.message()));
}

std::optional<crypto::Secret> parse_key(std::string_view text) {
  if (text.ends_with('\n')) text.remove_suffix(1);
  if (text.ends_with('\r')) text.remove_suffix(1);
  return parse_hex(text, kPlatformKeySize);
}

absl::StatusOr<crypto::Secret> load_key_file(const std::filesystem::path& file) {
  BOOKSTORE_ASSIGN_OR_RETURN(const crypto::Secret text, read_key_text(file));
  auto key = parse_key(text.reveal());
  if (!key.has_value()) return file_error(file, "must contain exactly 64 hex digits");
  return *std::move(key);
}

absl::StatusOr<PlatformKey> load_platform_key_file(const std::filesystem::path& file) {
  BOOKSTORE_ASSIGN_OR_RETURN(const crypto::Secret text, read_key_text(file));
  auto key = PlatformKey::parse(text.reveal());
  if (!key.has_value()) return file_error(file, kMalformedKey);
  return *std::move(key);
}

bool platform_key_is_in_environment() {
  const char* const text = std::getenv(kPlatformKeyVariable);
  return text != nullptr && *text != '\0';
}

absl::StatusOr<PlatformKey> load_platform_key(const std::filesystem::path& file,
                                              IfMissing if_missing) {
  if (const char* text = std::getenv(kPlatformKeyVariable); text != nullptr && *text != '\0') {
    auto key = PlatformKey::parse(text);
    if (key.has_value()) return *std::move(key);
    return absl::FailedPreconditionError(absl::StrCat(kPlatformKeyVariable, " ", kMalformedKey));
  }
  if (if_missing == IfMissing::kCreate && access(file.c_str(), F_OK) != 0 && errno == ENOENT)
    BOOKSTORE_RETURN_IF_ERROR(create_key_file(file));
  return load_platform_key_file(file);
}

crypto::Secret derive_key(const crypto::Secret& key, std::string_view purpose) {
  BOOKSTORE_CHECK(key.size() == kPlatformKeySize);
  return crypto::hkdf_sha256(key.reveal(), "bookstore platform key v1", purpose, 32);
}

std::string key_check_value(const PlatformKey& platform_key) {
  const crypto::Secret key = platform_key.lookup_key("key check");
  return base::to_hex(crypto::hmac_sha256(key.reveal(), "bookstore key check v1"));
}

PlatformKey::PlatformKey(const crypto::Secret& first) {
  std::string lookup;
  lookup.reserve(kLookupPurposes.size() * kPlatformKeySize);
  for (const std::string_view purpose : kLookupPurposes)
    lookup += derive_key(first, purpose).reveal();
  lookup_ = crypto::Secret(std::move(lookup));
  versions_.push_back({.number = 1, .key = crypto::Secret(first.reveal())});
}

std::optional<PlatformKey> PlatformKey::parse(std::string_view text) {
  if (const auto first = parse_key(text)) return PlatformKey(*first);
  const std::vector<absl::string_view> words =
      absl::StrSplit(base::absl_view(text), absl::ByAnyChar(" \r\n"), absl::SkipEmpty());
  // Two words for the lookup key, four for each version, and "end".
  if (words.size() < 7 || words.size() % 4 != 3 || words[0] != "lookup" || words.back() != "end")
    return std::nullopt;
  auto lookup = parse_hex(base::view(words[1]), kLookupPurposes.size() * kPlatformKeySize);
  if (!lookup.has_value()) return std::nullopt;
  PlatformKey parsed;
  parsed.lookup_ = *std::move(lookup);
  uint32_t previous = 0;
  for (size_t at = 2; at + 1 < words.size(); at += 4) {
    Version version;
    auto key = parse_key(base::view(words[at + 3]));
    if (words[at] != "version" || !absl::SimpleAtoi(words[at + 1], &version.number) ||
        version.number <= previous || !absl::SimpleAtoi(words[at + 2], &version.signs_from_ms) ||
        !key.has_value()) {
      return std::nullopt;
    }
    previous = version.number;
    version.key = *std::move(key);
    parsed.versions_.push_back(std::move(version));
  }
  return parsed;
}

crypto::Secret PlatformKey::to_text() const {
  std::string text;
  text.reserve(kKeyFileBytesMax);  // A reallocation would leave a copy in freed memory.
  const auto add_line = [&](const std::string& label, const crypto::Secret& key) {
    text.append(label).append(crypto::Secret(base::to_hex(key.reveal())).reveal()).append("\n");
  };
  add_line("lookup ", lookup_);
  for (const Version& version : versions_)
    add_line(absl::StrCat("version ", version.number, " ", version.signs_from_ms, " "),
             version.key);
  text += "end\n";
  return crypto::Secret(std::move(text));
}

crypto::Secret PlatformKey::lookup_key(std::string_view purpose) const {
  const auto stored = [&](size_t index) {
    return crypto::Secret(lookup_.reveal().substr(index * kPlatformKeySize, kPlatformKeySize));
  };
  for (size_t index = 1; index < kLookupPurposes.size(); ++index)
    if (kLookupPurposes[index] == purpose) return stored(index);
  return derive_key(stored(0), purpose);
}

const PlatformKey::Version* PlatformKey::find(uint32_t number) const {
  const auto found = std::ranges::find(versions_, number, &Version::number);
  return found == versions_.end() ? nullptr : &*found;
}

const PlatformKey::Version& PlatformKey::signing_version(base::WallMs now_ms) const {
  const Version* signing = &versions_.front();
  for (const Version& version : versions_)
    if (version.signs_from_ms <= now_ms) signing = &version;
  return *signing;
}

absl::Status PlatformKey::add_version(crypto::Secret key, base::WallMs signs_from_ms) {
  BOOKSTORE_CHECK(key.size() == kPlatformKeySize);
  if (versions_.size() >= kKeyVersionsMax) {
    return absl::FailedPreconditionError(
        absl::StrCat("the platform key has ", kKeyVersionsMax,
                     " versions, which is the limit; retire one first"));
  }
  // A move of `key` causes a false -Warray-bounds warning in GCC 12.
  versions_.push_back({versions_.back().number + 1, signs_from_ms, crypto::Secret(key.reveal())});
  return absl::OkStatus();
}

absl::Status PlatformKey::retire(uint32_t number, base::WallMs now_ms) {
  if (find(number) == nullptr) {
    return absl::FailedPreconditionError(
        absl::StrCat("the platform key has no version ", number,
                     "; './bookstore keys list' shows its versions"));
  }
  if (number >= signing_version(now_ms).number) {
    const Version& newest = versions_.back();
    return absl::FailedPreconditionError(absl::StrCat(
        "version ", number, " cannot be retired until a newer version signs; ",
        number == newest.number
            ? "run './bookstore keys rotate --wait' first"
            : "repeat this command after " + base::format_rfc3339(newest.signs_from_ms)));
  }
  std::erase_if(versions_, [&](const Version& version) { return version.number == number; });
  return absl::OkStatus();
}

namespace {

std::string hmac_under(const PlatformKey::Version& version, std::string_view purpose,
                       std::string_view message) {
  return crypto::hmac_sha256(derive_key(version.key, purpose).reveal(), message);
}

std::string token_prefix(const PlatformKey::Version& version) {
  return "v" + std::to_string(version.number) + ".";
}

}  // namespace

KeyRing::KeyRing(PlatformKey key, const base::Clock& clock)
    : clock_(clock), key_(std::make_shared<const PlatformKey>(std::move(key))) {}

std::shared_ptr<const PlatformKey> KeyRing::current() const {
  const std::lock_guard lock(mutex_);
  return key_;
}

absl::Status KeyRing::replace(PlatformKey key) {
  if (key_check_value(key) != key_check_value(*current()))
    return absl::FailedPreconditionError("the key file holds the platform key of another shop");
  auto replacement = std::make_shared<const PlatformKey>(std::move(key));
  const std::lock_guard lock(mutex_);
  key_.swap(replacement);
  return absl::OkStatus();
}

std::string KeyRing::hmac(std::string_view purpose, std::string_view message) const {
  const auto key = current();
  return hmac_under(key->signing_version(clock_.wall_ms()), purpose, message);
}

std::string KeyRing::sign(std::string_view purpose, std::string_view fields) const {
  const auto key = current();
  const PlatformKey::Version& version = key->signing_version(clock_.wall_ms());
  const std::string signed_part = token_prefix(version).append(fields);
  return signed_part + "." + base::to_hex(hmac_under(version, purpose, signed_part));
}

std::optional<std::string_view> KeyRing::verify(std::string_view purpose,
                                                std::string_view token) const {
  const size_t last_dot = token.rfind('.');
  if (last_dot == std::string_view::npos) return std::nullopt;
  const std::string_view signed_part = token.substr(0, last_dot);
  const auto key = current();
  for (const PlatformKey::Version& version : key->versions()) {
    const std::string prefix = token_prefix(version);
    if (signed_part.starts_with(prefix) &&
        crypto::equal_constant_time(base::to_hex(hmac_under(version, purpose, signed_part)),
                                    token.substr(last_dot + 1))) {
      return signed_part.substr(prefix.size());
    }
  }
  return std::nullopt;
}

}  // namespace bookstore::keys
