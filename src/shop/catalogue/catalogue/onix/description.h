#pragma once

#include "catalogue/book.h"
#include "catalogue/onix/elements.h"

// Reads the bibliographic data of a product. `detail` is the <DescriptiveDetail> block, or the
// product in release 2.1. All functions are pure.
namespace bookstore::catalogue::onix {

// Sets the title, subtitle, other titles, series and volume.
void read_titles(const XmlElement& detail, Book& book);

// Sets the authors and the other contributors, in the order of their sequence numbers.
void read_contributors(const XmlElement& detail, Book& book);

// Returns the subject headings or, if there are none, the keywords. Subject codes are ignored.
std::vector<std::string> read_subjects(const XmlElement& detail);

}  // namespace bookstore::catalogue::onix
