#include "validation/address.h"

#include <algorithm>

#include "validation/country.h"
#include "validation/postal_code.h"
#include "validation/text.h"

namespace bookstore::validation {
namespace {

constexpr LineErrors kLine1 =
    line_errors("/line1", "The street address, or its local equivalent, is required.");
constexpr LineErrors kLine2 = line_errors("/line2", "");
constexpr LineErrors kCity = line_errors("/city", "The city, town or village is required.");
constexpr LineErrors kRegion =
    line_errors("/region", "The name or code of the state or province is required.");

constexpr FieldError kCountryRequired{
    "/country", "required", "A two-letter country code is required, such as DE for Germany."};
constexpr FieldError kCountryUnknown{
    "/country", "unknown_country",
    "Use a two-letter ISO 3166-1 code, such as DE for Germany or GB for the United Kingdom."};
constexpr FieldError kCountryWithdrawn{
    "/country", "withdrawn_country",
    "This country code is no longer in use. Use the current ISO 3166-1 code."};

void check_country(std::string_view country, FieldErrors& errors) {
  if (country.empty()) return errors.push_back(kCountryRequired);
  switch (country_code(country)) {
    case CountryCode::kAssigned:
      break;
    case CountryCode::kWithdrawn:
      return errors.push_back(kCountryWithdrawn);
    case CountryCode::kUnknown:
      return errors.push_back(kCountryUnknown);
  }
}

// Checks all fields but the country. `rule` is null for an unknown country. In that case only line
// 1 and the city are required, as in nearly all countries, and the postal code is not checked,
// because the country error is sufficient.
void check_fields(const AddressRule* rule, const Address& address, FieldErrors& errors) {
  const auto needs = [rule](char field) {
    return rule != nullptr ? rule->requires_field(field) : field == 'A' || field == 'C';
  };
  if (rule != nullptr) check_postal_code(*rule, address.postal_code, address.region, errors);
  check_line(kRegion, address.region, needs('S'), errors);
  check_line(kCity, address.city, needs('C') || (needs('P') && blank(address.region)), errors);
  check_line(kLine1, address.line1, needs('A'), errors);
  check_line(kLine2, address.line2, /*required=*/false, errors);
}

}  // namespace

FieldErrors check_address(const Address& address) {
  const NormalisedCode country(address.country);
  FieldErrors errors;
  check_country(country.text(), errors);
  check_fields(find_address_rule(country.text()), address, errors);
  if (errors.empty()) return errors;
  // A territory such as Réunion can be entered as a country or as a region of France. In the second
  // case, the address is also accepted if it satisfies the territory's own rule.
  const AddressRule* territory = find_territory(country.text(), trimmed(address.region));
  if (territory == nullptr) return errors;
  FieldErrors territory_errors;
  check_fields(territory, address, territory_errors);
  return territory_errors.empty() ? territory_errors : errors;
}

namespace {

constexpr size_t kEmailBytesMax = 254;  // RFC 5321 §4.5.3.1.3, without the angle brackets
constexpr size_t kEmailLocalBytesMax = 64;
constexpr size_t kDomainLabelBytesMax = 63;

constexpr LineErrors kName = line_errors("/customer/name", "The name is required.");
constexpr FieldError kEmailRequired{"/customer/email", "required",
                                    "An e-mail address is required."};
constexpr FieldError kEmailInvalid{"/customer/email", "invalid",
                                   "An e-mail address looks like name@example.com."};

void check_email(std::string_view email, FieldErrors& errors) {
  if (email.empty()) {
    errors.push_back(kEmailRequired);
  } else if (!plausible_email(email)) {
    errors.push_back(kEmailInvalid);
  }
}

bool beyond_ascii(char c) {
  return static_cast<unsigned char>(c) >= 0x80;
}

bool plausible_local(std::string_view local) {
  if (local.empty() || local.size() > kEmailLocalBytesMax) return false;
  if (local.front() == '.' || local.back() == '.') return false;
  if (local.find("..") != std::string_view::npos) return false;
  constexpr std::string_view kAtext = "!#$%&'*+-/=?^_`{|}~.";
  return std::all_of(local.begin(), local.end(), [&](char c) {
    return is_letter(c) || is_digit(c) || beyond_ascii(c) ||
           kAtext.find(c) != std::string_view::npos;
  });
}

bool plausible_label(std::string_view label) {
  if (label.empty() || label.size() > kDomainLabelBytesMax) return false;
  if (label.front() == '-' || label.back() == '-') return false;
  return std::all_of(label.begin(), label.end(), [](char c) {
    return is_letter(c) || is_digit(c) || beyond_ascii(c) || c == '-';
  });
}

}  // namespace

bool plausible_email(std::string_view email) {
  if (email.size() > kEmailBytesMax) return false;
  const size_t at = email.find('@');
  if (at == std::string_view::npos || !plausible_local(email.substr(0, at))) return false;
  std::string_view rest = email.substr(at + 1);
  size_t labels = 0;
  while (true) {
    const size_t dot = rest.find('.');
    const std::string_view label = rest.substr(0, dot);
    if (!plausible_label(label)) return false;
    ++labels;
    if (dot == std::string_view::npos) {
      return labels >= 2 && !std::all_of(label.begin(), label.end(), is_digit);
    }
    rest.remove_prefix(dot + 1);
  }
}

FieldErrors check_customer(std::string_view name, std::string_view email) {
  FieldErrors errors;
  check_line(kName, name, /*required=*/true, errors);
  check_email(email, errors);
  return errors;
}

}  // namespace bookstore::validation
