#pragma once

#include <string>
#include <vector>

#include "catalogue/onix/elements.h"

namespace bookstore::catalogue::onix {

// Returns broad subjects in English for the Thema, BIC and BISAC codes and the audience in a
// product's descriptive `detail`. Unknown codes are ignored. Pure.
std::vector<std::string> subjects_from_codes(const XmlElement& detail);

}  // namespace bookstore::catalogue::onix
