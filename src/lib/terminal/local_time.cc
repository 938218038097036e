#include "terminal/local_time.h"

#include <ctime>

namespace bookstore::terminal {

std::optional<base::WallMs> parse_local_time(const std::string& text) {
  for (const char* format :
       {"%Y-%m-%d %H:%M:%S", "%Y-%m-%dT%H:%M:%S", "%Y-%m-%d %H:%M", "%Y-%m-%dT%H:%M"}) {
    std::tm time{};
    const char* const end = strptime(text.c_str(), format, &time);
    if (end == nullptr) continue;
    const std::string rest = end;
    if (rest != "" && rest != "Z") continue;
    std::tm normalised = time;
    normalised.tm_isdst = -1;  // lets mktime() determine daylight saving time
    const std::time_t seconds = rest == "Z" ? timegm(&normalised) : std::mktime(&normalised);
    // Rejects dates that were normalised, such as 31 June to 1 July.
    if (seconds == -1 || normalised.tm_mday != time.tm_mday) return std::nullopt;
    return base::WallMs{seconds} * 1'000;
  }
  return std::nullopt;
}

std::string format_local_time(base::WallMs time_ms) {
  const std::time_t seconds = time_ms / 1'000;
  std::tm time{};
  localtime_r(&seconds, &time);
  char text[32];
  const size_t size = std::strftime(text, sizeof text, "%Y-%m-%d %H:%M", &time);
  return {text, size};
}

}  // namespace bookstore::terminal
