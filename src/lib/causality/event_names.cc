#include "causality/event_names.h"

#include <utility>

namespace bookstore::causality {
namespace {

constexpr std::pair<std::string_view, std::string_view> kServiceTasks[] = {
    {"orchestrator", "receives and validates the order"},
    {"verification", "checks the address and the card"},
    {"fraud", "scores the fraud risk"},
    {"suggestions", "suggests other books"},
    {"payment", "tokenises the card, and authorises and captures the payment"},
    {"inventory", "reserves and takes the stock"},
};

std::string describe_host_suffix(const std::string& process, const std::string& suffix) {
  if (!process.starts_with("orchestrator"))
    return process + " repeats its checks (restart " + suffix + ")";
  if (suffix == "pay") return process + " has the payment authorised and submits the order";
  if (suffix.starts_with('c')) {
    return process + " clears the order from the checkers" +
           (suffix == "c1" ? std::string() : " (try " + suffix.substr(1) + ")");
  }
  // Older versions used the last two kinds for the payment step too.
  if (suffix.starts_with('r'))
    return process + " records a decision on revision " + suffix.substr(1) + " of the order";
  return process + " submits the order under its lease number " + suffix;
}

}  // namespace

std::string with_peer(std::string_view text, std::string_view peer) {
  std::string result(text);
  result.append(" (").append(peer).push_back(')');
  return result;
}

EventText split_peer(std::string_view text) {
  const size_t space = text.rfind(' ');
  if (space == std::string_view::npos || !text.ends_with(')') || text[space + 1] != '(')
    return {text, {}};
  return {text.substr(0, space), text.substr(space + 2, text.size() - space - 3)};
}

std::string describe_host(std::string_view host) {
  const size_t mark = host.find_first_of(".#");
  if (mark == std::string_view::npos) {
    for (const auto& [service, task] : kServiceTasks) {
      if (host.starts_with(service)) return std::string(task);
    }
    return "";
  }
  const std::string process(host.substr(0, mark)), suffix(host.substr(mark + 1));
  if (host[mark] == '#') return describe_host_suffix(process, suffix);
  return process + " executes the order as the leader of Raft term " +
         suffix.substr(0, suffix.find('.'));
}

}  // namespace bookstore::causality
