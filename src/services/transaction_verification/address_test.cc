#include "transaction_verification/address.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace bookstore::transaction_verification {
namespace {

using Texts = std::vector<std::string>;

Address good_address() {
  return {.line1 = "12 St James's Square",
          .line2 = "",
          .city = "London",
          .region = "",
          .postal_code = "SW1Y 4JH",
          .country = "GB"};
}

Texts failures(const Address& address) {
  Texts texts;
  for (const FieldError& error : check_address(address)) {
    texts.push_back(std::string(error.pointer) + " " + std::string(error.code));
  }
  return texts;
}

Address at(std::string_view country, std::string_view postal_code, std::string_view city,
           std::string_view region = "") {
  return {.line1 = "Market Place 1",
          .line2 = "",
          .city = city,
          .region = region,
          .postal_code = postal_code,
          .country = country};
}

// Addresses as they are written on envelopes.
TEST(Address, AcceptsRealAddresses) {
  const Address addresses[] = {
      at("GB", "SW1Y 4JH", "London"),
      // The city has the same name as the region, or belongs to no region.
      at("IT", "00186", "Roma"),
      at("CN", "100006", "Beijing"),
      at("MX", "06000", "Ciudad de México"),
      at("IN", "110001", "New Delhi"),
      at("BR", "01310-100", "São Paulo"),
      at("RU", "101000", "Moscow"),
      at("JP", "100-0001", "Tokyo"),
      at("JP", "100-0001", "", "東京都"),
      at("AE", "", "Abu Dhabi"),
      at("AE", "", "", "Sharjah"),
      at("SG", "018956", ""),
      at("MO", "", ""),
      at("MC", "98000", ""),
      // Countries without postal codes, or where they are rarely used.
      at("GH", "", "Accra"),
      at("GH", "GA-183-8164", "Accra"),
      at("QA", "00000", "Doha"),
      at("JM", "n/a", "Kingston"),
      at("CO", "", "Medellín"),
      at("TR", "", "İzmir"),
      // Countries that lengthened their codes. Both forms are valid.
      at("PY", "110101", "Limpio"),
      at("PY", "2160", "San Lorenzo"),
      at("MM", "0501301", "Mandalay"),
      at("EG", "4272077", "Cairo"),
      at("SA", "31411 3215", "Dammam"),
      at("KZ", "Z05T2H3", "Astana"),
      // Country prefixes and alternative spellings.
      at("LV", "LV-3001", "Jelgava"),
      at("LV", "3001", "Jelgava"),
      at("DE", "D-80331", "München"),
      at("SE", "S-114 55", "Stockholm"),
      at("SV", "CP 2201", "Santa Ana"),
      at("ES", "C.P. 28014", "Madrid"),
      at("NL", "1012jl", "Amsterdam"),
      at("PL", "00950", "Warszawa"),
      at("JP", "〒５３０－０００１", "Osaka"),
      at("ca", "h2y 1c6", "Montréal", "qc"),
      at("IE", "Dublin 4", "Dublin"),
      at("IE", "F92 XY00", "Letterkenny"),
      at(" ee ", "51003", "Tartu"),
      // Territories that can be entered as a country or as a region.
      at("XK", "40000", "Mitrovica"),
      at("GU", "96910", "Hagåtña"),
      at("US", "96910", "Hagåtña", "GU"),
      at("MP", "96950", "Saipan"),
      at("RE", "97400", "Saint-Denis"),
      at("FR", "97400", "Saint-Denis", "Réunion"),
      at("AX", "AX-22100", "Mariehamn"),
      at("FI", "22100", "Mariehamn", "Åland"),
      at("GG", "GY1 1WR", "St Peter Port"),
      at("GB", "GY1 1WR", "St Peter Port", "Guernsey"),
      at("DK", "100", "Tórshavn", "Færøerne"),
      at("CN", "", "", "Hong Kong"),
      at("GB", "", "Hamilton", "Bermuda"),
      // Military post offices.
      at("US", "09354", "FPO", "AE"),
      at("US", "34002", "DPO", "AA"),
      at("GB", "BFPO 57", "BFPO"),
      // Places that are served from a neighbouring region.
      at("AU", "3644", "Barooga", "NSW"),
      at("AU", "4385", "Texas", "New South Wales"),
      at("US", "42223", "Fort Campbell", "TN"),
      at("US", "20500", "Washington", "Washington"),
      at("CA", "K1A 0M5", "Gatineau", "Quebec"),
  };
  for (const Address& address : addresses) {
    EXPECT_EQ(failures(address), Texts{})
        << address.country << " " << address.postal_code << " " << address.city;
  }
}

TEST(Address, RejectsInvalidAddressesWithFieldPointer) {
  const std::pair<Address, std::string> addresses[] = {
      {at("DE", "8033", "München"), "/postal_code invalid"},
      {at("FR", "750011", "Paris"), "/postal_code invalid"},
      {at("US", "BOSTON", "Boston", "MA"), "/postal_code invalid"},
      {at("NL", "1012", "Amsterdam"), "/postal_code invalid"},
      {at("GB", "SW1Y", "London"), "/postal_code invalid"},
      {at("PY", "11010", "Limpio"), "/postal_code invalid"},
      {at("IT", "", "Roma"), "/postal_code required"},
      {at("AT", "0000", "Wien"), "/postal_code required"},
      {at("US", "94105", "San Francisco"), "/region required"},
      {at("US", "10001", "San Francisco", "CA"), "/postal_code not_in_region"},
      {at("CA", "V6B 1A1", "Toronto", "Ontario"), "/postal_code not_in_region"},
      {at("PT", "1100-148", " "), "/city required"},
      {at("AE", "", ""), "/city required"},
      {at("XX", "1000", "Nowhere"), "/country unknown_country"},
      {at("UK", "SW1Y 4JH", "London"), "/country unknown_country"},
      {at("YU", "11000", "Beograd"), "/country withdrawn_country"},
      {at("", "1000", "Nowhere"), "/country required"},
  };
  for (const auto& [address, failure] : addresses) {
    EXPECT_EQ(failures(address), Texts{failure}) << address.country << " " << address.postal_code;
  }
}

TEST(Address, EmptyAddressReportsAllRequiredFields) {
  EXPECT_EQ(failures({}), (Texts{"/country required", "/city required", "/line1 required"}));
}

TEST(Address, PostalCodeErrorIncludesExample) {
  const auto sentence = [](const Address& address) {
    const FieldErrors errors = check_address(address);
    return errors.size() == 1 ? std::string(errors[0].detail) : "";
  };
  EXPECT_EQ(sentence(at("US", "9410", "San Francisco", "CA")),
            "A postal code in this country looks like 94105.");
  EXPECT_EQ(sentence(at("EE", "", "Tartu")),
            "The postal code is required. In this country it looks like 69501.");
  EXPECT_EQ(sentence(at("PE", "150", "Lima")),
            "A postal code in this country looks like 15001; it can be left out.");
}

TEST(Address, AcceptsUnknownRegionName) {
  EXPECT_EQ(failures(at("US", "10001", "New York", "Empire State")), Texts{});
}

TEST(Address, ErrorsNeverContainInput) {
  const FieldErrors errors = check_address({.line1 = "\x01secret",
                                            .line2 = "\x01secret",
                                            .city = "\x01secret",
                                            .region = "\x01secret",
                                            .postal_code = "secret!",
                                            .country = "DE"});
  EXPECT_EQ(errors.size(), 5u);
  for (const FieldError& error : errors) {
    for (const std::string_view text : {error.pointer, error.code, error.detail}) {
      EXPECT_EQ(text.find("secret"), std::string_view::npos) << text;
    }
  }
}

TEST(Address, RejectsLongLinesAndControlCharacters) {
  const std::string long_line(201, 'x');
  Address address = good_address();
  address.line1 = long_line;
  address.line2 = "a\tb";
  address.city = "Lon\ndon";
  EXPECT_EQ(failures(address), (Texts{"/city invalid", "/line1 too_long", "/line2 invalid"}));
}

}  // namespace
}  // namespace bookstore::transaction_verification
