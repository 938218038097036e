#pragma once

#include <string>

#include "http/public_url.h"

namespace bookstore::orchestrator {

// The shop's identity: the options --shop-name and --public-url.
struct Site {
  std::string name = "Bookstore";
  http::PublicUrl url;  // The origin is empty if the option is not set.
};

}  // namespace bookstore::orchestrator
