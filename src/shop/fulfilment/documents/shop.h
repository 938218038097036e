#pragma once

#include <memory>
#include <string>

#include "documents/templates.h"
#include "shop/settings/settings.h"

namespace bookstore::documents {

// The shop that issues a document.
struct Shop {
  std::string name;
  std::string url;  // Without a trailing slash. If it is empty, documents have no links.
  std::shared_ptr<const shop::Settings> settings;                      // Never null.
  std::shared_ptr<const Templates> templates = Templates::built_in();  // Never null.
};

}  // namespace bookstore::documents
