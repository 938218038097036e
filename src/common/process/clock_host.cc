#include "process/clock_host.h"

#include "base/bytes.h"
#include "causality/vector_clock.h"
#include "telemetry/log.h"

namespace bookstore::process {
namespace {

constexpr size_t kClockHostLengthMax = causality::HostName::kLengthMax - 5;
// 60 million values. The longest roles have 12 characters, which leaves no room for more.
constexpr size_t kHashLength = 5;
constexpr std::string_view kHashDigits = "0123456789abcdefghijklmnopqrstuvwxyz";

}  // namespace

std::string clock_host(std::string_view role, std::string_view name) {
  if (name.empty() || name == role) return std::string(role);
  std::string host = std::string(role) + "-";
  // '.' and '#' start the suffixes that distinguish the events of one instance.
  std::string readable = (name.starts_with(host) ? "" : host) + std::string(name);
  if (readable.size() <= kClockHostLengthMax && causality::HostName::of(readable) &&
      readable.find_first_of(".#") == std::string::npos)
    return readable;
  uint64_t hash = base::hash64(name);
  for (size_t i = 0; i < kHashLength; ++i, hash /= kHashDigits.size())
    host += kHashDigits[hash % kHashDigits.size()];
  return host;
}

std::string read_clock_host(const Options& options, std::string_view role) {
  const std::string given = options.text("clock-host");
  std::string host = clock_host(role, given);
  if (!given.empty() && given != host)
    telemetry::log(telemetry::Level::kInfo, "clock_host_derived",
                   {{"name", given}, {"host", host}});
  return host;
}

}  // namespace bookstore::process
