#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/ip_address.h"

namespace bookstore::fraud_detection {

// IP geolocation table for the fraud feature `ip_country_differs`. Reads the files of Debian's
// tor-geoipdb package (/usr/share/tor/geoip and geoip6; CC BY-SA 4.0, derived from the IPFire
// location database) or others in that format. Each line is "FROM,TO,CC", where FROM and TO are
// integers (IPv4) or addresses (IPv6). Lines that start with '#' are comments. Immutable and
// thread-safe.
class IpCountries {
 public:
  // Creates an empty table.
  IpCountries() = default;
  // Loads the files. Returns InvalidArgument, with the file name and line number, if a file is
  // unreadable or malformed.
  static absl::StatusOr<IpCountries> read(const std::vector<std::filesystem::path>& files);

  // Returns the two-letter country code, or an empty string if no range contains the address.
  std::string_view country_of(const base::IpAddress& address) const;
  size_t size() const { return ranges_.size(); }

 private:
  struct Range {
    base::IpAddress from;
    base::IpAddress to;
    std::array<char, 2> country;
  };
  absl::Status add_file(const std::filesystem::path& file);

  std::vector<Range> ranges_;  // Sorted. Assumed not to overlap.
};

}  // namespace bookstore::fraud_detection
