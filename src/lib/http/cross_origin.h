#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "http/message.h"

namespace bookstore::http {

// Which pages of other origins may use this API from a browser (Fetch Standard, "CORS protocol").
// Without these headers a browser sends no order for such a page, and shows it no answer. Cookies
// are never allowed: a page may do what anybody could do with a program of his own.
class CrossOrigin {
 public:
  // No page.
  CrossOrigin() = default;
  // Origins as browsers name them, separated by commas
  // ("https://shop.example,http://localhost:3000"),
  // "*" for every page, or "none". Routes whose patterns begin with one of `closed` stay closed to
  // all. An error is one sentence for whoever typed the origin.
  static absl::StatusOr<CrossOrigin> parse(std::string_view list,
                                           std::vector<std::string> closed = {});

  // To the answer of a request that came from `origin` (empty: it does not say) for the route
  // `pattern` (empty: for none).
  void allow(Headers& answer, std::string_view origin, std::string_view pattern) const;
  // Also to that of a preflight, the OPTIONS with which a browser asks before it sends anything.
  // `methods` are the route's: "GET, HEAD, OPTIONS".
  void allow_requests(Headers& answer, std::string_view methods, std::string_view pattern) const;

 private:
  bool open(std::string_view pattern) const;

  std::vector<std::string> origins_;  // {"*"}: every one
  std::vector<std::string> closed_;
};

// Whether a browser asks what it may send. Others ask with OPTIONS too.
bool is_preflight(const Request& request);

}  // namespace bookstore::http
