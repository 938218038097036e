#pragma once

#include <sys/types.h>

#include <string>
#include <string_view>
#include <utility>

namespace bookstore::crypto {

// Zeroes memory in a way that the compiler cannot optimise away.
void secure_zero(void* memory, size_t size);
// Zeroes the whole capacity of `text`, then clears it.
void secure_zero(std::string& text);

// Compares two strings in a time that depends only on their sizes, which are not secret.
bool equal_constant_time(std::string_view a, std::string_view b);

// Returns `size` cryptographically secure random bytes from OpenSSL. Thread-safe.
std::string random_bytes(size_t size);

// Owns sensitive bytes, such as a key or a card number, and zeroes them on destruction. It is
// move-only and has no operator<< or implicit conversion, which prevents accidental copies and
// logging. Const methods are thread-safe.
class Secret {
 public:
  Secret() = default;
  // Takes ownership of `bytes` and zeroes the source, because moving a short string copies it.
  explicit Secret(std::string&& bytes) : bytes_(std::move(bytes)) { secure_zero(bytes); }
  explicit Secret(std::string_view bytes) : bytes_(bytes) {}
  ~Secret() { secure_zero(bytes_); }
  Secret(Secret&& other) noexcept : bytes_(std::move(other.bytes_)) { secure_zero(other.bytes_); }
  Secret& operator=(Secret&& other) noexcept {
    if (this != &other) {
      secure_zero(bytes_);
      bytes_ = std::move(other.bytes_);
      secure_zero(other.bytes_);
    }
    return *this;
  }
  Secret(const Secret&) = delete;
  Secret& operator=(const Secret&) = delete;

  // Returns a view of the bytes. The name makes each use easy to spot in code review.
  std::string_view reveal() const { return bytes_; }
  size_t size() const { return bytes_.size(); }
  bool empty() const { return bytes_.empty(); }

 private:
  std::string bytes_;
};

// Returns true if a file with this owner and mode may hold a secret: only its owner has access, or
// root owns it and its group may read it. Kubernetes mounts Secrets in the second way.
bool is_private_file(uid_t owner, mode_t mode);

}  // namespace bookstore::crypto
