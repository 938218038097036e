#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace bookstore::catalogue {

// The values by which a query may identify a book.
struct TradeNumbers {
  std::vector<std::string> ids;  // Book ids.
  // ISBN-13s and barcodes, most specific first. The SQL function catalogue.barcode_key() normalises
  // them like the stored barcodes.
  std::vector<std::string> codes;
  // The query is only a standard number or a mistyped ISBN-13, so that a text search is pointless.
  bool certain = false;
};

// Reads what a barcode scanner sends or a person copies from a book:
//  - an ISBN in any form that read_isbn() accepts, an SBN (also with a price suffix) or an ISBN-A;
//  - an EAN-13 or UPC-A, also with a 2- or 5-digit add-on, or a GTIN-14;
//  - a GS1 element string or Digital Link that starts with a GTIN (GS1 General Specifications);
//  - an ISSN, which also stands for its EAN with the prefix 977, and the reverse;
//  - a book id, or any other code such as an ASIN or a shop's label.
// An AIM symbology identifier (ISO/IEC 15424) or a one-letter prefix is ignored. So is a French,
// Belgian or Czech keyboard layout, on which a scanner's digits arrive as letters and punctuation.
// Pure.
TradeNumbers read_trade_numbers(std::string_view query);

}  // namespace bookstore::catalogue
