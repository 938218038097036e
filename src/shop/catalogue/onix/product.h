#pragma once

#include "catalogue/book.h"
#include "catalogue/import/book_source.h"
#include "catalogue/onix/elements.h"
#include "catalogue/onix/supply.h"

namespace bookstore::catalogue::onix {

// Reads the bibliographic data of a product. `detail` is the <DescriptiveDetail> block, or the
// product in release 2.1. All functions are pure.

// Sets the title, subtitle, other titles, series and volume.
void read_titles(const XmlElement& detail, Book& book);

// Sets the authors and the other contributors, in the order of their sequence numbers.
void read_contributors(const XmlElement& detail, Book& book);

// Returns the subject headings or, if there are none, the keywords. Subject codes are ignored.
std::vector<std::string> read_subjects(const XmlElement& detail);

// Converts a <Product> with reference names. The label of the result is the product's ISBN and
// title, as far as they are known, and its line is not set. Pure.
SourceRecord read_product(const XmlElement& product, const Context& context);

}  // namespace bookstore::catalogue::onix
