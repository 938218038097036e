#include "checkout/api/request.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "base/text/clean_text.h"
#include "checkout/api/card_number.h"
#include "checkout/api/field_reader.h"
#include "json/json.h"
#include "validation/address.h"

namespace bookstore::checkout {
namespace {

constexpr size_t kLinesMax = 100;
constexpr size_t kBookIdMax = 64;
constexpr size_t kTextMax = 200;
constexpr size_t kEmailMax = 254;
constexpr size_t kPostalCodeMax = 16;
constexpr size_t kCardNumberMax = 32;  // Includes separators between digit groups.
constexpr size_t kCvcMax = 4;
constexpr size_t kPaymentMethodMax = 255;
constexpr size_t kVoucherMax = 64;

// Reads a country or currency code of exactly `size` letters and converts it to upper case.
std::string read_letters(FieldReader& reader, std::string_view name, size_t size,
                         std::string detail) {
  std::string letters = reader.code(name, kTextMax);
  absl::AsciiStrToUpper(&letters);
  if (!letters.empty() && (letters.size() != size ||
                           !std::all_of(letters.begin(), letters.end(), absl::ascii_isupper))) {
    reader.reject(name, "invalid", std::move(detail));
    return "";
  }
  return letters;
}

Item read_item(FieldReader item) {
  Item read;
  read.book_id = item.code("book_id", kBookIdMax);
  if (!read.book_id.empty() && !ids::valid_book_id(read.book_id)) {
    item.reject("book_id", "invalid",
                "A book ID may contain only letters, digits, '_', '.' and '-'.");
  }
  read.quantity = static_cast<uint32_t>(item.integer("quantity", 1, kQuantityMax));
  item.reject_unknown_fields();
  return read;
}

std::vector<Item> read_items(FieldReader& body) {
  std::vector<Item> items;
  const json::Array* lines = body.array("items", 1, kLinesMax);
  if (lines == nullptr) return items;
  for (size_t i = 0; i < lines->size(); ++i) {
    auto line = body.element("items", i, (*lines)[i]);
    if (line) items.push_back(read_item(std::move(*line)));
  }
  return items;
}

orders::Customer read_customer(FieldReader& body) {
  orders::Customer read;
  auto customer = body.object("customer");
  if (!customer) return read;
  read.name = customer->text("name", kTextMax);
  read.email = read_email(*customer);
  customer->reject_unknown_fields();
  return read;
}

orders::Address read_billing_address(FieldReader& body) {
  auto address = body.object("billing_address");
  if (!address) return {};
  orders::Address read = read_address(*address);
  address->reject_unknown_fields();
  return read;
}

// Returns nullopt if the order ships to the billing address, including when the client repeats that
// address or sends an empty one.
std::optional<orders::ShippingAddress> read_shipping_address(FieldReader& body,
                                                             const CheckoutRequest& request) {
  auto address = body.optional_object("shipping_address");
  // An untouched form may still have a preselected country.
  if (!address || address->blank("country")) return std::nullopt;
  orders::ShippingAddress read;
  read.name = address->optional_text("name", kTextMax);
  if (read.name.empty()) read.name = request.customer.name;
  read.address = read_address(*address);
  address->reject_unknown_fields();
  const orders::ShippingAddress own{request.customer.name, request.billing_address};
  return read == own ? std::nullopt : std::optional(std::move(read));
}

// Accepts a two-digit year, as printed on the card.
uint32_t read_expiry_year(FieldReader& card) {
  const int64_t year = card.integer("expiry_year", 0, 2099);
  if (year < 100) return static_cast<uint32_t>(2000 + year);
  if (year < 2000)
    card.reject("expiry_year", "out_of_range", "Enter a two- or four-digit year, such as 2030.");
  return static_cast<uint32_t>(year);
}

std::string read_digits(FieldReader& card, std::string_view name, size_t characters_max,
                        std::string detail) {
  std::string digits = card.code(name, characters_max);
  const bool missing = digits.empty();
  std::erase_if(digits, [](char c) { return c == ' ' || c == '-' || c == '.'; });
  if (!std::all_of(digits.begin(), digits.end(), base::is_digit) || (!missing && digits.empty())) {
    card.reject(name, "not_digits", std::move(detail));
  }
  return digits;
}

std::string read_payment_method(FieldReader& payment) {
  std::string method = payment.code("method", kPaymentMethodMax);
  const bool valid =
      method.size() > 3 && method.starts_with("pm_") &&
      std::ranges::all_of(method, [](char c) { return absl::ascii_isalnum(c) || c == '_'; });
  if (!method.empty() && !valid)
    payment.reject("method", "invalid",
                   "Must be the ID of a payment method, which begins with pm_.");
  payment.reject_unknown_fields();
  return method;
}

Card read_card(FieldReader& body) {
  Card read;
  auto card = body.object("card");
  if (!card) return read;
  read.number =
      read_digits(*card, "number", kCardNumberMax, "The card number must contain only digits.");
  read.expiry_month = static_cast<uint32_t>(card->integer("expiry_month", 1, 12));
  read.expiry_year = read_expiry_year(*card);
  read.cvc = read_digits(*card, "cvc", kCvcMax, "The security code must contain only digits.");
  read.holder_name = card->optional_text("name", kTextMax);
  card->reject_unknown_fields();
  return read;
}

std::optional<orders::ShippingClass> read_shipping_class(FieldReader& body) {
  std::string text = body.optional_code("shipping_class", kTextMax);
  absl::AsciiStrToLower(&text);
  const auto shipping_class = orders::shipping_class_from_text(text);
  if (!shipping_class && !text.empty()) {
    body.reject("shipping_class", "not_allowed", "Must be express, standard or economy.");
  }
  return shipping_class;
}

std::string read_voucher(FieldReader& body) {
  return absl::AsciiStrToUpper(body.optional_code("voucher", kVoucherMax));
}

// No verification follows a quote, so its country is checked here.
void read_quote_destination(FieldReader& body, CartRequest& cart) {
  auto address = body.object("shipping_address");
  if (!address) return;
  address->optional_text("name", kTextMax);
  const orders::Address read = read_address(*address, /*requires_line1=*/false);
  address->reject_unknown_fields();
  cart.country = read.country;
  cart.region = read.region;
  cart.postal_code = read.postal_code;
  if (cart.country.empty()) return;
  for (const auto& error : validation::check_address({.country = cart.country})) {
    if (error.pointer == "/country")
      address->reject("country", std::string(error.code), std::string(error.detail));
  }
}

std::optional<money::Money> read_expected_total(FieldReader& body, bool required) {
  auto total = required ? body.object("expected_total") : body.optional_object("expected_total");
  if (!total) return std::nullopt;
  money::Money read;
  read.currency =
      read_letters(*total, "currency", 3, "Must be a three-letter ISO 4217 code, such as EUR.");
  read.minor = total->integer("minor", 0, int64_t{1} << 53);
  total->reject_unknown_fields();
  return read;
}

json::Object address_json(const orders::Address& address) {
  const auto& [line1, line2, city, region, postal_code, country] = address;
  return json::Object({{"line1", line1},
                       {"line2", line2},
                       {"city", city},
                       {"region", region},
                       {"postal_code", postal_code},
                       {"country", country}});
}

// Serialises every field that a retry must match. The security code is excluded because it is never
// stored.
//
// The structured bindings stop compiling when a struct gains a member. Serialise a new field only
// if it is set, so that the fingerprints of stored orders still match.
std::string canonical_body(const CheckoutRequest& request) {
  const auto& [items, customer, billing_address, shipping_address, card, payment_method,
               shipping_class, expected_total, voucher, result] = request;
  json::Object form;
  json::Array lines;
  for (const auto& [book_id, quantity] : items)
    lines.push_back(json::Object({{"book_id", book_id}, {"quantity", quantity}}));
  form["items"] = std::move(lines);
  const auto& [name, email] = customer;
  form["customer"] = {{"name", name}, {"email", email}};
  form["billing_address"] = address_json(billing_address);
  if (shipping_address) {
    const auto& [recipient, address] = *shipping_address;
    form["shipping_address"] = address_json(address);
    form["shipping_name"] = recipient;
  }
  const auto& [number, expiry_month, expiry_year, cvc, holder_name] = card;
  form["card"] = {{"number", masked_card_number(number)},
                  {"expiry_month", expiry_month},
                  {"expiry_year", expiry_year},
                  {"name", holder_name}};
  if (!payment_method.empty()) form["payment_method"] = payment_method;
  form["shipping_class"] = orders::to_text(shipping_class);
  form["voucher"] = voucher;
  if (expected_total)
    form["expected_total"] = {{"currency", expected_total->currency},
                              {"minor", expected_total->minor}};
  return json::write_canonical(form);
}

}  // namespace

// The verification service checks which of the optional fields a country requires.
orders::Address read_address(FieldReader& address, bool requires_line1) {
  orders::Address read;
  read.line1 =
      requires_line1 ? address.text("line1", kTextMax) : address.optional_text("line1", kTextMax);
  read.line2 = address.optional_text("line2", kTextMax);
  read.region = address.optional_text("region", kTextMax);
  read.city = address.optional_text("city", kTextMax);
  read.postal_code = address.optional_code("postal_code", kPostalCodeMax);
  absl::AsciiStrToUpper(&read.postal_code);
  if (contains_card_number(read.postal_code)) {
    address.reject_card_number("postal_code");
    json::wipe(read.postal_code);
  }
  read.country =
      read_letters(address, "country", 2, "Must be a two-letter ISO 3166-1 code, such as DE.");
  // Accept common non-ISO codes.
  if (read.country == "UK") read.country = "GB";
  if (read.country == "EL") read.country = "GR";
  return read;
}

// Reads the e-mail address in lower case. Phones capitalise words automatically, and providers
// treat mailbox names as case-insensitive.
std::string read_email(FieldReader& customer) {
  std::string email = customer.code("email", kEmailMax);
  // A space next to the @ comes from a line break in pasted text. Other spaces cannot be corrected
  // safely.
  absl::StrReplaceAll({{" @", "@"}, {"@ ", "@"}}, &email);
  absl::AsciiStrToLower(&email);
  if (!contains_card_number(email)) return email;
  customer.reject_card_number("email");
  json::wipe(email);
  return email;
}

std::variant<CheckoutRequest, BadRequest> parse_request(std::string_view body) {
  auto document = json::parse(body);
  if (!document.ok()) return BadRequest{400, std::string(document.status().message()), {}};
  if (!document->is_object()) {
    return BadRequest{422, "", {{"", "wrong_type", "Must be an object."}}};
  }
  std::vector<FieldError> errors;
  FieldReader reader(document->get_object(), "", errors);
  CheckoutRequest request;
  request.items = read_items(reader);
  request.customer = read_customer(reader);
  request.billing_address = read_billing_address(reader);
  request.shipping_address = read_shipping_address(reader, request);
  auto payment = reader.optional_object("payment");
  if (payment) {
    request.payment_method = read_payment_method(*payment);
    if (reader.optional_object("card"))
      reader.reject("card", "not_allowed", "Send either card or payment, not both.");
  } else {
    request.card = read_card(reader);
  }
  request.shipping_class = read_shipping_class(reader).value_or(orders::ShippingClass::kStandard);
  request.voucher = read_voucher(reader);
  request.expected_total = read_expected_total(reader, /*required=*/payment.has_value());
  reader.reject_unknown_fields();
  if (!errors.empty()) {
    json::wipe(request.card.number);
    json::wipe(request.card.cvc);
    return BadRequest{422, "", std::move(errors)};
  }
  request.canonical_body = canonical_body(request);
  return request;
}

std::variant<CartRequest, BadRequest> parse_quote_request(std::string_view body) {
  auto document = json::parse(body);
  if (!document.ok()) return BadRequest{400, std::string(document.status().message()), {}};
  if (!document->is_object())
    return BadRequest{422, "", {{"", "wrong_type", "Must be an object."}}};
  std::vector<FieldError> errors;
  FieldReader reader(document->get_object(), "", errors);
  CartRequest cart{read_items(reader)};
  read_quote_destination(reader, cart);
  cart.shipping_class = read_shipping_class(reader);
  cart.voucher = read_voucher(reader);
  reader.reject_unknown_fields();
  if (!errors.empty()) return BadRequest{422, "", std::move(errors)};
  return cart;
}

CartRequest cart_request_of(const CheckoutRequest& request) {
  const auto& gift = request.shipping_address;
  const orders::Address& destination = gift ? gift->address : request.billing_address;
  return {request.items,
          destination.country,
          destination.region,
          destination.postal_code,
          gift ? "/shipping_address" : "/billing_address",
          request.shipping_class,
          request.voucher,
          request.expected_total};
}

}  // namespace bookstore::checkout
