#include "checkout/api/request.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "base/text/clean_text.h"
#include "checkout/api/card_number.h"
#include "checkout/api/field_reader.h"
#include "json/json.h"

namespace bookstore::checkout {
namespace {

constexpr size_t kLinesMax = 100;
constexpr size_t kBookIdMax = 64;
constexpr size_t kTextMax = 200;
constexpr size_t kEmailMax = 254;
constexpr size_t kPostalCodeMax = 16;
constexpr size_t kCardNumberMax = 32;  // with blanks between the groups
constexpr size_t kCvcMax = 4;
constexpr size_t kMemberNamesMax = 512;  // of the canonical body, where a client left them out

// Codes of countries and currencies: `size` letters, in capitals whatever was typed.
std::string read_letters(ObjectReader& reader, std::string_view name, size_t size,
                         std::string detail) {
  std::string letters = reader.code(name, kTextMax);
  absl::AsciiStrToUpper(&letters);
  if (!letters.empty() && (letters.size() != size ||
                           !std::all_of(letters.begin(), letters.end(), absl::ascii_isupper))) {
    reader.refuse(name, "invalid", std::move(detail));
    return "";
  }
  return letters;
}

Item read_item(ObjectReader item) {
  Item read;
  read.book_id = item.code("book_id", kBookIdMax);
  if (!read.book_id.empty() && !base::valid_book_id(read.book_id)) {
    item.refuse("book_id", "invalid", "A book id has letters, digits, '_', '.' and '-' only.");
  }
  read.quantity = static_cast<uint32_t>(item.integer("quantity", 1, kQuantityMax));
  item.refuse_unknown();
  return read;
}

std::vector<Item> read_items(ObjectReader& body) {
  std::vector<Item> items;
  const json::Array* lines = body.array("items", 1, kLinesMax);
  if (lines == nullptr) return items;
  for (size_t i = 0; i < lines->size(); ++i) {
    auto line = body.element("items", i, (*lines)[i]);
    if (line) items.push_back(read_item(std::move(*line)));
  }
  return items;
}

// In small letters: phones begin every word with a capital, and no provider tells two mailboxes
// apart by them.
std::string read_email(ObjectReader& customer) {
  std::string email = customer.code("email", kEmailMax);
  // A line end in what was pasted. Elsewhere a blank is a mistake that only its writer can mend.
  absl::StrReplaceAll({{" @", "@"}, {"@ ", "@"}}, &email);
  absl::AsciiStrToLower(&email);
  if (!holds_card_number(email)) return email;
  customer.refuse_card_number("email");
  json::wipe(email);
  return email;
}

orders::Customer read_customer(ObjectReader& body) {
  orders::Customer read;
  auto customer = body.object("customer");
  if (!customer) return read;
  read.name = customer->text("name", kTextMax);
  read.email = read_email(*customer);
  customer->refuse_unknown();
  return read;
}

// Which of these a country needs is verification's to say.
orders::Address read_address(ObjectReader& address) {
  orders::Address read;
  read.line1 = address.text("line1", kTextMax);
  read.line2 = address.optional_text("line2", kTextMax);
  read.region = address.optional_text("region", kTextMax);
  read.city = address.optional_text("city", kTextMax);
  read.postal_code = address.optional_code("postal_code", kPostalCodeMax);
  absl::AsciiStrToUpper(&read.postal_code);
  if (holds_card_number(read.postal_code)) {
    address.refuse_card_number("postal_code");
    json::wipe(read.postal_code);
  }
  read.country = read_letters(address, "country", 2, "Two letters of ISO 3166-1, such as DE.");
  // As people and old forms write them.
  if (read.country == "UK") read.country = "GB";
  if (read.country == "EL") read.country = "GR";
  return read;
}

orders::Address read_billing_address(ObjectReader& body) {
  auto address = body.object("billing_address");
  if (!address) return {};
  orders::Address read = read_address(*address);
  address->refuse_unknown();
  return read;
}

// Nothing when the parcel goes to the customer at the billing address, also where a page says so in
// full or sends its second form empty.
std::optional<orders::ShippingAddress> read_shipping_address(ObjectReader& body,
                                                             const CheckoutRequest& request) {
  auto address = body.optional_object("shipping_address");
  // A form that nobody touched may have a country chosen.
  if (!address || address->blank("country")) return std::nullopt;
  orders::ShippingAddress read;
  read.name = address->optional_text("name", kTextMax);
  if (read.name.empty()) read.name = request.customer.name;
  read.address = read_address(*address);
  address->refuse_unknown();
  const orders::ShippingAddress own{request.customer.name, request.billing_address};
  return read == own ? std::nullopt : std::optional(std::move(read));
}

// "30" and 30 are what stands on the card.
uint32_t read_expiry_year(ObjectReader& card) {
  const int64_t year = card.integer("expiry_year", 0, 2099);
  if (year < 100) return static_cast<uint32_t>(2000 + year);
  if (year < 2000) card.refuse("expiry_year", "out_of_range", "Two or four digits, such as 2030.");
  return static_cast<uint32_t>(year);
}

std::string read_digits(ObjectReader& card, std::string_view name, size_t characters_max,
                        std::string detail) {
  std::string digits = card.code(name, characters_max);
  const bool missing = digits.empty();
  std::erase_if(digits, [](char c) { return c == ' ' || c == '-' || c == '.'; });
  if (!std::all_of(digits.begin(), digits.end(), base::is_digit) || (!missing && digits.empty())) {
    card.refuse(name, "not_digits", std::move(detail));
  }
  return digits;
}

Card read_card(ObjectReader& body) {
  Card read;
  auto card = body.object("card");
  if (!card) return read;
  read.number = read_digits(*card, "number", kCardNumberMax, "A card number has digits only.");
  read.expiry_month = static_cast<uint32_t>(card->integer("expiry_month", 1, 12));
  read.expiry_year = read_expiry_year(*card);
  read.cvc = read_digits(*card, "cvc", kCvcMax, "A security code has digits only.");
  read.holder_name = card->optional_text("name", kTextMax);
  card->refuse_unknown();
  return read;
}

orders::ShippingClass read_shipping_class(ObjectReader& body) {
  std::string text = body.optional_code("shipping_class", kTextMax);
  absl::AsciiStrToLower(&text);
  const auto shipping_class = orders::shipping_class_from_text(text);
  if (!shipping_class && !text.empty()) {
    body.refuse("shipping_class", "not_allowed", "One of express, standard, economy.");
  }
  return shipping_class.value_or(orders::ShippingClass::kStandard);
}

std::optional<base::Money> read_expected_total(ObjectReader& body) {
  auto total = body.optional_object("expected_total");
  if (!total) return std::nullopt;
  base::Money read;
  read.currency = read_letters(*total, "currency", 3, "Three letters of ISO 4217, such as EUR.");
  read.minor = total->integer("minor", 0, int64_t{1} << 53);
  total->refuse_unknown();
  return read;
}

json::Object address_json(const orders::Address& address, const json::Object& within) {
  return json::Object({{"line1", address.line1},
                       {"line2", address.line2},
                       {"city", address.city},
                       {"region", address.region},
                       {"postal_code", address.postal_code},
                       {"country", address.country}},
                      within.storage());
}

// Everything that a repeat must match; the security code may differ, because it is never kept. Made
// in the memory of the document, `form`, which is overwritten when it is freed. `size_hint`: a
// string that grows would leave the card number behind.
std::string canonical_body(const CheckoutRequest& request, json::Object form, size_t size_hint) {
  json::Array items(form.storage());
  for (const Item& item : request.items) {
    items.push_back(json::Object({{"book_id", item.book_id}, {"quantity", item.quantity}}));
  }
  form["items"] = std::move(items);
  form["customer"] = {{"name", request.customer.name}, {"email", request.customer.email}};
  form["billing_address"] = address_json(request.billing_address, form);
  if (request.shipping_address) {
    form["shipping_address"] = address_json(request.shipping_address->address, form);
    form["shipping_name"] = request.shipping_address->name;
  }
  form["card"] = {{"number", request.card.number},
                  {"expiry_month", request.card.expiry_month},
                  {"expiry_year", request.card.expiry_year},
                  {"name", request.card.holder_name}};
  form["shipping_class"] = orders::to_text(request.shipping_class);
  if (request.expected_total) {
    form["expected_total"] = {{"currency", request.expected_total->currency},
                              {"minor", request.expected_total->minor}};
  }
  return json::write_canonical(form, size_hint);
}

}  // namespace

std::variant<CheckoutRequest, BadRequest> parse_request(std::string_view body) {
  auto document = json::parse(body);
  if (!document.ok()) return BadRequest{400, std::string(document.status().message()), {}};
  if (!document->is_object()) {
    return BadRequest{422, "", {{"", "wrong_type", "An object is needed."}}};
  }
  std::vector<FieldError> errors;
  ObjectReader reader(document->get_object(), "", errors);
  CheckoutRequest request;
  request.items = read_items(reader);
  request.customer = read_customer(reader);
  request.billing_address = read_billing_address(reader);
  request.shipping_address = read_shipping_address(reader, request);
  request.card = read_card(reader);
  request.shipping_class = read_shipping_class(reader);
  request.expected_total = read_expected_total(reader);
  reader.refuse_unknown();
  if (!errors.empty()) {
    json::wipe(request.card.number);
    json::wipe(request.card.cvc);
    return BadRequest{422, "", std::move(errors)};
  }
  request.canonical_body =
      canonical_body(request, json::Object(document->storage()), body.size() + kMemberNamesMax);
  return request;
}

}  // namespace bookstore::checkout
