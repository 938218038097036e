#include "transaction_verification/address.h"

#include "transaction_verification/country.h"
#include "transaction_verification/line.h"
#include "transaction_verification/postal_code.h"
#include "transaction_verification/text.h"

namespace bookstore::transaction_verification {
namespace {

constexpr LineErrors kLine1 =
    line_errors("/line1", "The street is needed, or what an address there has instead.");
constexpr LineErrors kLine2 = line_errors("/line2", "");
constexpr LineErrors kCity = line_errors("/city", "The city, town or village is needed.");
constexpr LineErrors kRegion =
    line_errors("/region", "The state or province is needed: its name or its code.");

constexpr FieldError kCountryRequired{
    "/country", "required", "The country is needed: two letters, such as DE for Germany."};
constexpr FieldError kCountryUnknown{
    "/country", "unknown_country",
    "Two letters of ISO 3166-1 are needed, such as DE for Germany or GB for the United Kingdom."};
constexpr FieldError kCountryWithdrawn{
    "/country", "withdrawn_country",
    "ISO 3166-1 no longer has this code: the code of today's country is needed."};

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

// By one country's rule; null: a country that we do not know, of which we ask what nearly all need
// and judge no postal code, since one error is enough.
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
  const PlainCode country(address.country);
  FieldErrors errors;
  check_country(country.text(), errors);
  check_fields(find_address_rule(country.text()), address, errors);
  if (errors.empty()) return errors;
  // Réunion is a country to some and a region of France to others: its own rule will do for both.
  const AddressRule* territory = find_territory(country.text(), trimmed(address.region));
  if (territory == nullptr) return errors;
  FieldErrors by_its_own_rule;
  check_fields(territory, address, by_its_own_rule);
  return by_its_own_rule.empty() ? by_its_own_rule : errors;
}

}  // namespace bookstore::transaction_verification
