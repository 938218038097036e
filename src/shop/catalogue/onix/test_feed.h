#pragma once

#include <sstream>
#include <string>
#include <vector>

#include "catalogue/onix/onix_source.h"

// Builds and reads small ONIX messages in tests.
namespace bookstore::catalogue::onix_test {

inline constexpr char kIsbn[] = "9780306406157";

inline std::string tag(const std::string& name, const std::string& content) {
  return "<" + name + ">" + content + "</" + name + ">";
}

inline std::string identifier(const std::string& type, const std::string& value) {
  return tag("ProductIdentifier", tag("ProductIDType", type) + tag("IDValue", value));
}

inline std::string title(const std::string& content, const std::string& type = "01") {
  return tag("TitleDetail", tag("TitleType", type) +
                                tag("TitleElement", tag("TitleElementLevel", "01") + content));
}

inline std::string price(const std::string& type, const std::string& amount,
                         const std::string& more = "", const std::string& currency = "EUR") {
  return tag("Price", tag("PriceType", type) + tag("PriceAmount", amount) +
                          tag("CurrencyCode", currency) + more);
}

inline std::string supply(const std::string& detail, const std::string& market = "") {
  return tag("ProductSupply",
             (market.empty() ? "" : tag("Market", market)) + tag("SupplyDetail", detail));
}

inline std::string product(const std::string& blocks, const std::string& notification = "03",
                           const std::string& reference = "ref") {
  return tag("Product", tag("RecordReference", reference) + tag("NotificationType", notification) +
                            identifier("15", kIsbn) + blocks) +
         "\n";
}

// The first product is in line 2.
inline std::string message(const std::string& content) {
  return "<ONIXMessage release=\"3.1\">\n" + content + "</ONIXMessage>";
}

inline SourceOptions shop(const std::string& country = "", const std::string& currency = "EUR") {
  return {currency, country, base::wall_from_civil({2031, 6, 15, 12, 0, 0})};
}

struct Feed {
  std::vector<SourceRecord> records;
  absl::Status status;
  SourceSummary summary;

  // Throws, which fails the test, unless that record is a row.
  const BookRow& row(size_t index = 0) const {
    return std::get<BookRow>(records.at(index).content);
  }
};

inline Feed read_feed(const std::string& bytes, const SourceOptions& options = shop()) {
  std::istringstream input(bytes);
  auto source = open_onix(input, bytes.size(), options);
  if (!source.ok()) return {{}, source.status(), {}};
  Feed feed;
  auto record = (*source)->next();
  for (; record.ok() && *record; record = (*source)->next()) feed.records.push_back(**record);
  feed.status = record.status();
  feed.summary = (*source)->summary();
  return feed;
}

}  // namespace bookstore::catalogue::onix_test
