#pragma once

#include <string>
#include <string_view>

// The conventions for the texts and hosts of an order's events.
namespace bookstore::causality {

// Returns the text of a caller's event with the called service, such as "send Init (fraud)". `peer`
// must not contain a space.
std::string with_peer(std::string_view text, std::string_view peer);

struct EventText {
  std::string_view action;
  std::string_view peer;  // Empty unless the event is a caller's. Older versions stored none.
};
// Reverses with_peer(). The result points into `text`.
EventText split_peer(std::string_view text);

// Explains what a host of a timeline stands for. Work that another process can take over or repeat
// has its own host, which a suffix marks (docs/adr/0023). Returns "" for an unknown host.
std::string describe_host(std::string_view host);

}  // namespace bookstore::causality
