#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/enum_names.h"
#include "documents/documents.h"
#include "documents/templates.h"
#include "json/json.h"
#include "money/money.h"

// The variables of the templates, which docs/fulfilment.md lists. Internal to this module.
namespace bookstore::documents {

// Formats values with the `format.` texts of one language. Immutable and thread-safe.
class Formats {
 public:
  // If `language` has no texts, uses the default language of the legal pages, or else English.
  // `shop.templates` must outlive this object.
  Formats(const Shop& shop, std::string_view language);

  const std::string& language() const { return language_; }
  std::string text(std::string_view key) const { return templates_.text(language_, key); }

  // Requires an amount that is not negative.
  std::string money(const money::Money& amount) const;
  std::string percent(int32_t millipercent) const;
  // Returns what distinguishes the line's book from other offers of its title. web/shared/offer.ts
  // builds the same text for the pages.
  std::string description(const orders::Line& line) const;
  // Both use the shop's time zone.
  std::string date(base::WallMs time_ms) const;
  std::string time_of_day(base::WallMs time_ms) const;

 private:
  // Replaces the separators of a number such as "1234.50".
  std::string number(std::string digits) const;

  const Templates& templates_;
  std::string time_zone_;
  std::string language_ = "en";
};

// Returns "7" for 7000 and "5.5" for 5500.
std::string percent_digits(int32_t millipercent);

// In the order of MailKind.
inline constexpr auto kMailKindNames =
    std::to_array<std::string_view>({"confirmation", "not_completed", "cancellation", "shipment",
                                     "refund", "withdrawal", "order_link", "owner"});
static_assert(base::names_match<MailKind>(kMailKindNames));

// Builds the variables of each document in one language. Inside a section, an absent value is empty
// rather than missing, because Mustache would look a missing name up in the enclosing section.
// Immutable and thread-safe.
class Variables {
 public:
  // `shop` must outlive this object. The language is chosen as by Formats.
  Variables(const Shop& shop, std::string_view language) : shop_(shop), formats_(shop, language) {}

  std::string render(std::string_view name, const json::Object& variables) const {
    return shop_.templates->render(name, formats_.language(), variables);
  }

  // The parameters and errors are those of render_mail().
  absl::StatusOr<json::Object> mail(MailKind kind, const fulfilment::Record& record,
                                    std::string_view detail) const;
  json::Object page(std::string_view title_key, const std::vector<std::string>& skipped = {},
                    bool empty = false) const;
  json::Object receipt(const fulfilment::Record& record) const;
  json::Object packing_slip(const fulfilment::Record& record) const;
  json::Object pick_list(const Packing& packing) const;

 private:
  json::Object of_shop() const;
  json::Object of_seller(const selling::Seller& seller) const;
  json::Array address_lines(const std::string& name, const orders::Address& address) const;
  json::Array legal_texts() const;
  json::Object of_order(const fulfilment::Record& record) const;
  json::Object order_without_prices(const fulfilment::Record& record) const;
  void add_prices(json::Object& variables, const orders::Order& order) const;
  json::Object line(const orders::Line& line, uint32_t quantity) const;
  json::Object book(const orders::Line& line, uint32_t quantity) const;
  json::Object shipment(const fulfilment::Record& record,
                        const fulfilment::Shipment& shipment) const;
  json::Object refund(const fulfilment::Record& record, const fulfilment::Refund& refund) const;
  absl::StatusOr<json::Value> mail_section(MailKind kind, const fulfilment::Record& record,
                                           std::string_view detail) const;

  const Shop& shop_;
  const Formats formats_;
};

}  // namespace bookstore::documents
