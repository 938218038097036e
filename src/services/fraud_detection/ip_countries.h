#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/ip_address.h"

namespace bookstore::fraud_detection {

// Which country a network address belongs to. Read from the files of Debian's package tor-geoipdb
// (/usr/share/tor/geoip, geoip6; CC BY-SA 4.0, made from the IPFire location database), or any
// other in their form: lines "FROM,TO,CC", FROM and TO as a number (IPv4) or an address (IPv6),
// sorted,
// '#' for comments. Immutable: any thread.
class IpCountries {
 public:
  // Knows nothing.
  IpCountries() = default;
  // InvalidArgument names file and line.
  static absl::StatusOr<IpCountries> read(const std::vector<std::filesystem::path>& files);

  // Empty when nobody says.
  std::string_view country_of(const base::IpAddress& address) const;
  size_t size() const { return ranges_.size(); }

 private:
  struct Range {
    base::IpAddress from;
    base::IpAddress to;
    std::array<char, 2> country;
  };
  absl::Status add_file(const std::filesystem::path& file);

  std::vector<Range> ranges_;  // sorted, without overlap
};

}  // namespace bookstore::fraud_detection
