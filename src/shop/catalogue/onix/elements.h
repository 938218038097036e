#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "markup/xml.h"

// Access to the elements of an ONIX record by their reference names. All functions are pure.
namespace bookstore::catalogue::onix {

using markup::XmlElement;

// Compares without case, because the short tag of a composite is its reference name in lower case.
bool same_name(std::string_view a, std::string_view b);

// Renames the data elements that the import reads from short tags to reference names.
void expand_short_tags(XmlElement& element);

// Returns the children with that name, in document order.
std::vector<const XmlElement*> all(const XmlElement& parent, std::string_view name);
// Returns the first child with that name, or an empty element.
const XmlElement& first(const XmlElement& parent, std::string_view name);
bool has(const XmlElement& parent, std::string_view name);
// Returns the first `composite` whose child `type_name` has one of `codes`, or an empty element.
// `codes` is separated by spaces and in order of preference.
const XmlElement& first_of_type(const XmlElement& parent, std::string_view composite,
                                std::string_view type_name, std::string_view codes);
// Returns the block with that name in release 3, or the product itself in release 2.1.
const XmlElement& block(const XmlElement& product, std::string_view name);

// Returns the element's content as text with paragraphs. It may be XHTML, escaped HTML or text.
std::string paragraphs(const XmlElement& element);
// Returns the content of the first child with that name as one line, or an empty string. A word in
// angle brackets is text, unless there is also an end tag or a line break.
std::string text(const XmlElement& parent, std::string_view name);
// Like text(), for a value of a code list: in upper case, and "03" for "3".
std::string code(const XmlElement& parent, std::string_view name);
// Returns true if `value` is one of `codes`, which are separated by spaces.
bool one_of(std::string_view value, std::string_view codes);
// Splits at any of `separators`, and drops surrounding spaces and empty items.
std::vector<std::string> split(std::string_view list, std::string_view separators);

// Converts a date such as "20240506", "2024-05" or "20240506T1200Z" to YYYY-MM-DD, YYYY-MM or YYYY.
// Returns an empty string if it is not a date.
std::string iso_date(std::string_view date);
// Like iso_date(), for a composite with a <Date> and a format from code list 55.
std::string date_of(const XmlElement& composite);
// Like iso_date(), but returns YYYY-MM-DDTHH:MM in UTC if `date` has a time of day.
std::string iso_time(const std::string& date);

}  // namespace bookstore::catalogue::onix
