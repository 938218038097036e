#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace bookstore::base {

// An IPv4 or IPv6 address. IPv4 addresses are stored as IPv4-mapped IPv6 (::ffff:0:0/96), so both
// notations of an address compare equal. Immutable value type.
class IpAddress {
 public:
  // Parses an address such as "192.0.2.1", "2001:db8::1" or "::ffff:192.0.2.1". Returns nullopt for
  // anything else, including ports, brackets, zones, whitespace, and octal or short IPv4 forms.
  static std::optional<IpAddress> parse(std::string_view text);

  bool is_ipv4() const;
  // Returns the address in network byte order. An IPv4 address occupies the last four bytes.
  const std::array<uint8_t, 16>& bytes() const { return bytes_; }
  // Returns the address with all but the first `bits` bits cleared. For IPv4, `bits` is out of 32.
  // A larger value than the address has bits clears nothing. `bits` should not be negative: for
  // IPv6 that acts as 0, but for IPv4 it also clears bits of the prefix that marks the address as
  // IPv4.
  IpAddress network(int bits) const;
  // Returns true for loopback, private (RFC 1918, RFC 4193), link-local and unspecified addresses.
  bool is_local() const;

  friend auto operator<=>(const IpAddress&, const IpAddress&) = default;

 private:
  std::array<uint8_t, 16> bytes_{};
};

// A range of IP addresses in CIDR notation.
struct IpNetwork {
  IpAddress address;
  int bits = 0;  // Prefix length: at most 32 for IPv4 and 128 for IPv6.

  // Parses "10.0.0.0/8", "2001:db8::/32" or a single address. Returns nullopt if the text is
  // malformed or the address has bits set beyond the prefix.
  static std::optional<IpNetwork> parse(std::string_view text);
  // Returns true if `other` is in this network and has the same address family.
  bool contains(const IpAddress& other) const;
  friend bool operator==(const IpNetwork&, const IpNetwork&) = default;
};

}  // namespace bookstore::base
