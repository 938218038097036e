#include "base/ip_address.h"

#include <arpa/inet.h>

#include <algorithm>
#include <charconv>
#include <string>

namespace bookstore::base {
namespace {

constexpr size_t kMaxTextBytes = 45;  // Length of the longest IPv6 notation.
constexpr int kMappedBits = 96;
constexpr std::array<uint8_t, 12> kMappedPrefix = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};

}  // namespace

std::optional<IpAddress> IpAddress::parse(std::string_view text) {
  if (text.empty() || text.size() > kMaxTextBytes) return std::nullopt;
  if (text.find('\0') != std::string_view::npos) return std::nullopt;
  const std::string terminated(text);
  IpAddress address;
  if (inet_pton(AF_INET6, terminated.c_str(), address.bytes_.data()) == 1) return address;
  if (inet_pton(AF_INET, terminated.c_str(), address.bytes_.data() + kMappedPrefix.size()) != 1) {
    return std::nullopt;
  }
  std::copy(kMappedPrefix.begin(), kMappedPrefix.end(), address.bytes_.begin());
  return address;
}

bool IpAddress::is_ipv4() const {
  return std::equal(kMappedPrefix.begin(), kMappedPrefix.end(), bytes_.begin());
}

IpAddress IpAddress::network(int bits) const {
  IpAddress result = *this;
  const int prefix_bits = std::clamp(is_ipv4() ? kMappedBits + bits : bits, 0, 128);
  for (int i = 0; i < 16; ++i) {
    const int bits_here = std::clamp(prefix_bits - i * 8, 0, 8);
    result.bytes_[static_cast<size_t>(i)] &= static_cast<uint8_t>(0xff00 >> bits_here);
  }
  return result;
}

bool IpAddress::is_local() const {
  if (is_ipv4()) {
    const uint8_t a = bytes_[12];
    const uint8_t b = bytes_[13];
    return a == 0 || a == 10 || a == 127 || (a == 169 && b == 254) ||
           (a == 172 && b >= 16 && b <= 31) || (a == 192 && b == 168);
  }
  const bool low = std::all_of(bytes_.begin(), bytes_.end() - 1, [](uint8_t b) { return b == 0; });
  if (low && bytes_[15] <= 1) return true;  // :: and ::1
  if ((bytes_[0] & 0xfe) == 0xfc) return true;
  return bytes_[0] == 0xfe && (bytes_[1] & 0xc0) == 0x80;
}

std::optional<IpNetwork> IpNetwork::parse(std::string_view text) {
  const size_t slash = text.find('/');
  const auto address = IpAddress::parse(text.substr(0, slash));
  if (!address) return std::nullopt;
  const int max_bits = address->is_ipv4() ? 32 : 128;
  if (slash == std::string_view::npos) return IpNetwork{*address, max_bits};
  const std::string_view digits = text.substr(slash + 1);
  int bits = -1;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), bits);
  if (error != std::errc() || end != digits.data() + digits.size()) return std::nullopt;
  if (bits < 0 || bits > max_bits || address->network(bits) != *address) return std::nullopt;
  return IpNetwork{*address, bits};
}

bool IpNetwork::contains(const IpAddress& other) const {
  return other.is_ipv4() == address.is_ipv4() && other.network(bits) == address;
}

}  // namespace bookstore::base
