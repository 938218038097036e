#include "cli/orders/timeline_diagram.h"

#include <algorithm>
#include <map>
#include <optional>

#include "causality/event_names.h"
#include "terminal/text.h"

namespace bookstore::cli {
namespace {

using causality::Event;

constexpr size_t kColumn = 4;  // column width in characters

// Returns the hosts in order of first appearance, which is the column order.
std::vector<std::string> hosts_of(const std::vector<Event>& events) {
  std::vector<std::string> hosts;
  for (const Event& event : events) {
    if (std::find(hosts.begin(), hosts.end(), event.host) == hosts.end()) {
      hosts.push_back(event.host);
    }
  }
  return hosts;
}

// Returns the host that sent the message which `event` receives, or nullopt for a send or a local
// event. `before` is the previous event on the same host, or null.
std::optional<std::string> sender_of(const Event& event, const Event* before,
                                     const std::vector<Event>& events) {
  const Event* newest = nullptr;
  for (const auto& entry : event.clock) {
    if (entry.host() == event.host) continue;
    if (before != nullptr && before->clock.at(entry.host()) == entry.count) continue;
    const auto known = std::find_if(events.begin(), events.end(), [&](const Event& other) {
      return other.host == entry.host() && other.clock.at(other.host) == entry.count;
    });
    if (known == events.end()) continue;
    if (newest == nullptr || newest->clock.covered_by(known->clock)) newest = &*known;
  }
  if (newest == nullptr) return std::nullopt;
  return newest->host;
}

std::string row(size_t hosts, size_t at, std::optional<size_t> from, bool coloured) {
  std::string text;
  const size_t left = from ? std::min(at, *from) : at;
  const size_t right = from ? std::max(at, *from) : at;
  for (size_t host = 0; host < hosts; ++host) {
    if (host == at) {
      text += terminal::colourise(terminal::Colour::kGreen, "●", coloured);
    } else if (from && host == *from) {
      text += terminal::colourise(terminal::Colour::kCyan, host < at ? "├" : "┤", coloured);
    } else if (from && host > left && host < right) {
      text += terminal::colourise(terminal::Colour::kCyan, "┼", coloured);
    } else {
      text += terminal::colourise(terminal::Colour::kDim, "│", coloured);
    }
    if (host + 1 == hosts) break;
    if (!from || host < left || host >= right) {
      text += std::string(kColumn - 1, ' ');
    } else {
      const bool into_next = host + 1 == at;
      const bool from_next = host == at;
      text += terminal::colourise(terminal::Colour::kCyan,
                                  into_next   ? "──▶"
                                  : from_next ? "◀──"
                                              : "───",
                                  coloured);
    }
  }
  return text;
}

}  // namespace

std::string draw_timeline_diagram(const std::vector<Event>& events, bool coloured) {
  const std::vector<std::string> hosts = hosts_of(events);
  std::string text;
  // Prints one host name per row, above its column, so that long names fit.
  for (size_t i = 0; i < hosts.size(); ++i) {
    for (size_t bar = 0; bar < i; ++bar) {
      text += terminal::colourise(terminal::Colour::kDim, "│", coloured) +
              std::string(kColumn - 1, ' ');
    }
    text += terminal::colourise(terminal::Colour::kBold, hosts[i], coloured);
    if (const std::string meaning = causality::describe_host(hosts[i]); !meaning.empty())
      text += terminal::colourise(terminal::Colour::kDim, ": " + meaning, coloured);
    text += '\n';
  }
  std::map<std::string, const Event*> last;
  for (const Event& event : events) {
    const Event*& before = last[event.host];
    const auto sender = sender_of(event, before, events);
    const auto place = [&](const std::string& host) {
      return static_cast<size_t>(std::find(hosts.begin(), hosts.end(), host) - hosts.begin());
    };
    std::optional<size_t> from;
    if (sender) from = place(*sender);
    text += row(hosts.size(), place(event.host), from, coloured);
    text += "  " + terminal::colourise(terminal::Colour::kDim, event.host + ": ", coloured) +
            event.text + "\n";
    before = &event;
  }
  return text;
}

}  // namespace bookstore::cli
