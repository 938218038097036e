// Fuzzes the customer and address checks. The first eight lines of the input are the eight fields.
// Each field must have at most one error, and a postal code must be accepted exactly if it matches
// its country's pattern.
#include <array>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "expect.h"
#include "validation/address.h"
#include "validation/country.h"
#include "validation/postal_code.h"

using namespace bookstore::validation;

namespace {

std::set<std::string_view> pointers_of(const FieldErrors& errors) {
  std::set<std::string_view> pointers;
  for (const FieldError& error : errors) {
    FUZZ_EXPECT(pointers.insert(error.pointer).second);
    FUZZ_EXPECT(!error.code.empty() && !error.detail.empty());
  }
  return pointers;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  std::string_view rest(reinterpret_cast<const char*>(data), size);
  std::array<std::string_view, 8> lines;
  for (std::string_view& line : lines) {
    line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(line.size() == rest.size() ? rest.size() : line.size() + 1);
  }
  pointers_of(check_customer(lines[0], lines[1]));
  const Address address{.line1 = lines[2],
                        .line2 = lines[3],
                        .city = lines[4],
                        .region = lines[5],
                        .postal_code = lines[6],
                        .country = lines[7]};
  const std::set<std::string_view> pointers = pointers_of(check_address(address));
  const NormalisedCode country(address.country);
  const NormalisedCode code(address.postal_code);
  const AddressRule* rule = find_address_rule(country.text());
  FUZZ_EXPECT((rule == nullptr) == pointers.contains("/country"));
  const bool zeros = code.text().find_first_not_of('0') == std::string_view::npos;
  if (rule != nullptr && !zeros && !rule->postal_pattern.empty() && address.region.empty()) {
    FUZZ_EXPECT(is_postal_code_of(*rule, code.text()) != pointers.contains("/postal_code"));
  }
  // Pattern matching must terminate on any value.
  for (const Region& region : regions().first(20)) {
    begins_with_postal_pattern(region.postal_prefixes, address.postal_code);
  }
  return 0;
}
