#pragma once

#include "catalogue/import/book_source.h"
#include "catalogue/onix/supply.h"

namespace bookstore::catalogue::onix {

// Converts a <Product> with reference names. The label of the result is the product's ISBN and
// title, as far as they are known, and its line is not set. Pure.
SourceRecord read_product(const XmlElement& product, const Context& context);

}  // namespace bookstore::catalogue::onix
