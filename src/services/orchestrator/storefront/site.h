#pragma once

#include <memory>
#include <string>

#include "documents/templates.h"
#include "http/public_url.h"

namespace bookstore::orchestrator {

// The shop's identity: the options --shop-name, --public-url and --templates.
struct Site {
  std::string name = "Bookstore";
  http::PublicUrl url;  // The origin is empty if the option is not set.
  // Of the e-mails and printable documents. Never null.
  std::shared_ptr<const documents::Templates> templates = documents::Templates::built_in();
};

}  // namespace bookstore::orchestrator
