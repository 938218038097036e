#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace bookstore::base {

// An IPv4 or IPv6 address as a value. IPv4 is kept as IPv4-mapped IPv6 (::ffff:0:0/96), so the two
// ways of writing one address are equal.
class IpAddress {
 public:
  // "192.0.2.1", "2001:db8::1", "::ffff:192.0.2.1". No port, no brackets, no zone, no blanks, no
  // octal or short forms of IPv4. Empty for anything else.
  static std::optional<IpAddress> parse(std::string_view text);

  bool is_ipv4() const;
  // Of the 16 bytes; IPv4 lies in the last four.
  const std::array<uint8_t, 16>& bytes() const { return bytes_; }
  // The first `bits` bits (IPv4: of its 32), the rest zero.
  IpAddress network(int bits) const;
  // Loopback, private (RFC 1918, RFC 4193), link-local, unspecified: no address of the internet.
  bool is_local() const;

  friend auto operator<=>(const IpAddress&, const IpAddress&) = default;

 private:
  std::array<uint8_t, 16> bytes_{};
};

// "10.0.0.0/8", "2001:db8::/32", or one address. Bits beyond the prefix must be zero.
struct IpNetwork {
  IpAddress address;
  int bits = 0;  // of the family that it is written in

  static std::optional<IpNetwork> parse(std::string_view text);
  bool contains(const IpAddress& other) const;
  friend bool operator==(const IpNetwork&, const IpNetwork&) = default;
};

}  // namespace bookstore::base
