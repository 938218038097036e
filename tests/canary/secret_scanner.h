#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace bookstore::canary {

// Searches data for leaked card numbers and security codes; used by the canary test. Detects a
// number as plain text, in groups of four (also URL-encoded), as UTF-16, hexadecimal, packed BCD,
// and base64 at each alignment. Not thread-safe.
class SecretScanner {
 public:
  // Registers a card number. `number` must contain only digits.
  void add_number(const std::string& number);
  // Registers a security code. It is too short to match alone, so it only matches after "cvc" or
  // "cvv".
  void add_code(const std::string& code);

  // Returns the name of each encoding found in `bytes`. The result never contains the digits.
  std::vector<std::string> find(std::string_view bytes) const;
  // Scans every regular file under `folder`, which may also be a single file. Returns one "path:
  // encoding" per match. Skips files that are deleted during the scan, and reports unreadable
  // files.
  std::vector<std::string> find_in_files(const std::filesystem::path& folder) const;
  // Scans the writable memory of a running process, including freed memory. Returns one entry per
  // match, or an error entry if the memory cannot be read.
  std::vector<std::string> find_in_memory(pid_t process) const;

 private:
  // One encoding of a secret.
  struct Encoding {
    std::string name;
    std::string bytes;
  };
  std::vector<Encoding> encodings_;
};

}  // namespace bookstore::canary
