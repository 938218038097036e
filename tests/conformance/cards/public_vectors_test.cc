// Runs our card and postal code rules on published test vectors. The differences must be exactly
// those that the table in src/common/validation/README.md lists and explains.
#include "tests/conformance/cards/public_vectors.h"

#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "validation/card.h"
#include "validation/country.h"
#include "validation/postal_code.h"

namespace bookstore::validation {
namespace {

// Returns the brand of a number or prefix. If no range matches, returns the only brand with a range
// that starts with the prefix, or "none". That fallback considers only the brands in the source's
// vectors, which excludes Troy.
std::string brand_of(const std::string& number) {
  if (const IinRange* range = find_iin_range(number)) return std::string(range->brand->name);
  std::set<std::string_view> known, possible;
  for (const Vector& vector : kBrands) known.insert(vector.expected);
  for (const IinRange& range : iin_ranges()) {
    const bool begins = std::to_string(range.from).starts_with(number);
    if (begins && known.contains(range.brand->name)) possible.insert(range.brand->name);
  }
  return possible.size() == 1 ? std::string(*possible.begin()) : "none";
}

std::string lengths_of(const std::string& number) {
  std::string lengths;
  for (size_t length = 1; length < 32; ++length) {
    if (!find_iin_range(number)->allows_length(length)) continue;
    lengths += (lengths.empty() ? "" : " ") + std::to_string(length);
  }
  return lengths;
}

Card good_card() {
  return {.number = "4242424242424242", .expiry_month = 12, .expiry_year = 2030, .cvc_length = 3};
}

std::string verdict_on(const Card& card, std::string_view field) {
  const base::WallMs now_ms = base::wall_from_civil({2026, 11, 22, 14, 0, 0});
  const CardVerdict verdict = check_card(card, now_ms);
  for (const FieldError& error : verdict.errors) {
    if (error.pointer.starts_with(field)) return "invalid";
  }
  return "valid";
}

std::string number_verdict(const std::string& number) {
  Card card = good_card();
  card.number = number;
  return verdict_on(card, "/card/number");
}

std::string expiry_verdict(const std::string& expiry) {
  Card card = good_card();
  const size_t slash = expiry.find('/');
  card.expiry_month = static_cast<uint32_t>(std::stoul(expiry.substr(0, slash)));
  card.expiry_year = static_cast<uint32_t>(std::stoul(expiry.substr(slash + 1)));
  return verdict_on(card, "/card/expiry");
}

std::string code_verdict(const std::string& code) {
  Card card = good_card();
  if (code.starts_with("amex")) card.number = "378282246310005";
  card.cvc_length = static_cast<uint32_t>(std::stoul(code.substr(5)));
  return verdict_on(card, "/card/cvc");
}

std::string name_verdict(const std::string& name) {
  Card card = good_card();
  card.holder_name = name;
  return verdict_on(card, "/card/name");
}

std::string postal_verdict(const char* country, const std::string& code) {
  const AddressRule* rule = find_address_rule(country);
  return is_postal_code_of(*rule, NormalisedCode(code).text()) ? "valid" : "invalid";
}

std::vector<std::string> comma_separated(const std::string& text) {
  std::vector<std::string> parts;
  std::istringstream stream(text);
  for (std::string part; std::getline(stream, part, ',');) parts.push_back(part);
  return parts;
}

struct Deviation {
  std::string vector, theirs, ours;
  friend auto operator<=>(const Deviation&, const Deviation&) = default;
};

std::vector<std::string> cells(const std::string& row) {
  std::vector<std::string> cells;
  std::istringstream stream(row.substr(1));
  for (std::string cell; std::getline(stream, cell, '|');) {
    const size_t first = cell.find_first_not_of(" `");
    cells.push_back(
        first == cell.npos ? "" : cell.substr(first, cell.find_last_not_of(" `") - first + 1));
  }
  return cells;
}

std::set<Deviation> documented_deviations() {
  std::ifstream readme(BOOKSTORE_SOURCE_DIR "/src/common/validation/README.md");
  std::set<Deviation> deviations;
  bool inside = false;
  for (std::string line; std::getline(readme, line);) {
    if (line == "<!-- deviations -->") inside = true;
    if (line == "<!-- /deviations -->") inside = false;
    if (!inside || !line.starts_with("| `")) continue;
    const auto row = cells(line);
    EXPECT_EQ(row.size(), 4u) << line;
    EXPECT_GT(row.back().size(), 20u) << "the row needs a reason: " << line;
    deviations.insert({row[0], row[1], row[2]});
  }
  return deviations;
}

TEST(PublicVectors, DeviationsMatchReadmeTable) {
  std::set<Deviation> found;
  size_t count = 0;
  const auto compare = [&](const std::string& kind, const auto& vectors, auto evaluate) {
    for (const Vector& vector : vectors) {
      ++count;
      const std::string ours = evaluate(vector.input);
      if (ours != vector.expected) found.insert({kind + " " + vector.input, vector.expected, ours});
    }
  };
  compare("brand", kBrands, brand_of);
  compare("lengths", kLengths, lengths_of);
  compare("number", kNumbers, number_verdict);
  compare("expiry", kExpiries, expiry_verdict);
  compare("code", kCodes, code_verdict);
  compare("name", kNames, name_verdict);
  for (const PostalCodes& codes : kPostalCodes) {
    for (const auto& [list, theirs] :
         {std::pair(codes.valid, "valid"), {codes.invalid, "invalid"}}) {
      for (const std::string& code : comma_separated(list)) {
        ++count;
        const std::string ours = postal_verdict(codes.country, code);
        const bool differs_only_in_separators =
            ours == "valid" && code.find_first_of(" -") != std::string::npos;
        if (ours != theirs && !differs_only_in_separators) {
          found.insert({std::string("postal code ") + codes.country + " " + code, theirs, ours});
        }
      }
    }
  }
  EXPECT_GT(count, 640u);
  const std::set<Deviation> expected = documented_deviations();
  EXPECT_LE(expected.size(), 14u);
  for (const Deviation& deviation : found) {
    EXPECT_TRUE(expected.contains(deviation))
        << "| `" << deviation.vector << "` | " << deviation.theirs << " | " << deviation.ours
        << " | is not in the README |";
  }
  for (const Deviation& deviation : expected) {
    EXPECT_TRUE(found.contains(deviation))
        << deviation.vector << " is in the README but no longer deviates";
  }
}

// isCreditCard of validator.js accepts these two numbers because its Mastercard regex is
// misgrouped.
TEST(PublicVectors, RejectsNumbersThatValidatorJsWronglyAccepts) {
  for (const char* number : {"51003", "5500000000000000000000004"}) {
    EXPECT_TRUE(luhn_valid(number));
    EXPECT_EQ(number_verdict(number), "invalid") << number;
  }
}

}  // namespace
}  // namespace bookstore::validation
