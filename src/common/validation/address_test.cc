#include "validation/address.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace bookstore::validation {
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

Address make_address(std::string_view country, std::string_view postal_code, std::string_view city,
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
      make_address("GB", "SW1Y 4JH", "London"),
      // The city has the same name as the region, or belongs to no region.
      make_address("IT", "00186", "Roma"),
      make_address("CN", "100006", "Beijing"),
      make_address("MX", "06000", "Ciudad de México"),
      make_address("IN", "110001", "New Delhi"),
      make_address("BR", "01310-100", "São Paulo"),
      make_address("RU", "101000", "Moscow"),
      make_address("JP", "100-0001", "Tokyo"),
      make_address("JP", "100-0001", "", "東京都"),
      make_address("AE", "", "Abu Dhabi"),
      make_address("AE", "", "", "Sharjah"),
      make_address("SG", "018956", ""),
      make_address("MO", "", ""),
      make_address("MC", "98000", ""),
      // Countries without postal codes, or where they are rarely used.
      make_address("GH", "", "Accra"),
      make_address("GH", "GA-183-8164", "Accra"),
      make_address("QA", "00000", "Doha"),
      make_address("JM", "n/a", "Kingston"),
      make_address("CO", "", "Medellín"),
      make_address("TR", "", "İzmir"),
      // Countries that lengthened their codes. Both forms are valid.
      make_address("PY", "110101", "Limpio"),
      make_address("PY", "2160", "San Lorenzo"),
      make_address("MM", "0501301", "Mandalay"),
      make_address("EG", "4272077", "Cairo"),
      make_address("SA", "31411 3215", "Dammam"),
      make_address("KZ", "Z05T2H3", "Astana"),
      // Country prefixes and alternative spellings.
      make_address("LV", "LV-3001", "Jelgava"),
      make_address("LV", "3001", "Jelgava"),
      make_address("DE", "D-80331", "München"),
      make_address("SE", "S-114 55", "Stockholm"),
      make_address("SV", "CP 2201", "Santa Ana"),
      make_address("ES", "C.P. 28014", "Madrid"),
      make_address("NL", "1012jl", "Amsterdam"),
      make_address("PL", "00950", "Warszawa"),
      make_address("JP", "〒５３０－０００１", "Osaka"),
      make_address("ca", "h2y 1c6", "Montréal", "qc"),
      make_address("IE", "Dublin 4", "Dublin"),
      make_address("IE", "F92 XY00", "Letterkenny"),
      make_address(" ee ", "51003", "Tartu"),
      // Territories that can be entered as a country or as a region.
      make_address("XK", "40000", "Mitrovica"),
      make_address("GU", "96910", "Hagåtña"),
      make_address("US", "96910", "Hagåtña", "GU"),
      make_address("MP", "96950", "Saipan"),
      make_address("RE", "97400", "Saint-Denis"),
      make_address("FR", "97400", "Saint-Denis", "Réunion"),
      make_address("AX", "AX-22100", "Mariehamn"),
      make_address("FI", "22100", "Mariehamn", "Åland"),
      make_address("GG", "GY1 1WR", "St Peter Port"),
      make_address("GB", "GY1 1WR", "St Peter Port", "Guernsey"),
      make_address("DK", "100", "Tórshavn", "Færøerne"),
      make_address("CN", "", "", "Hong Kong"),
      make_address("GB", "", "Hamilton", "Bermuda"),
      // Military post offices.
      make_address("US", "09354", "FPO", "AE"),
      make_address("US", "34002", "DPO", "AA"),
      make_address("GB", "BFPO 57", "BFPO"),
      // Places that are served from a neighbouring region.
      make_address("AU", "3644", "Barooga", "NSW"),
      make_address("AU", "4385", "Texas", "New South Wales"),
      make_address("US", "42223", "Fort Campbell", "TN"),
      make_address("US", "20500", "Washington", "Washington"),
      make_address("CA", "K1A 0M5", "Gatineau", "Quebec"),
  };
  for (const Address& address : addresses) {
    EXPECT_EQ(failures(address), Texts{})
        << address.country << " " << address.postal_code << " " << address.city;
  }
}

TEST(Address, RejectsInvalidAddressesWithFieldPointer) {
  const std::pair<Address, std::string> addresses[] = {
      {make_address("DE", "8033", "München"), "/postal_code invalid"},
      {make_address("FR", "750011", "Paris"), "/postal_code invalid"},
      {make_address("US", "BOSTON", "Boston", "MA"), "/postal_code invalid"},
      {make_address("NL", "1012", "Amsterdam"), "/postal_code invalid"},
      {make_address("GB", "SW1Y", "London"), "/postal_code invalid"},
      {make_address("PY", "11010", "Limpio"), "/postal_code invalid"},
      {make_address("IT", "", "Roma"), "/postal_code required"},
      {make_address("AT", "0000", "Wien"), "/postal_code required"},
      {make_address("US", "94105", "San Francisco"), "/region required"},
      {make_address("US", "10001", "San Francisco", "CA"), "/postal_code not_in_region"},
      {make_address("CA", "V6B 1A1", "Toronto", "Ontario"), "/postal_code not_in_region"},
      {make_address("PT", "1100-148", " "), "/city required"},
      {make_address("AE", "", ""), "/city required"},
      {make_address("XX", "1000", "Nowhere"), "/country unknown_country"},
      {make_address("UK", "SW1Y 4JH", "London"), "/country unknown_country"},
      {make_address("YU", "11000", "Beograd"), "/country withdrawn_country"},
      {make_address("", "1000", "Nowhere"), "/country required"},
  };
  for (const auto& [address, failure] : addresses) {
    EXPECT_EQ(failures(address), Texts{failure}) << address.country << " " << address.postal_code;
  }
}

TEST(Address, EmptyAddressReportsAllRequiredFields) {
  EXPECT_EQ(failures({}), (Texts{"/country required", "/city required", "/line1 required"}));
}

TEST(Address, PostalCodeErrorIncludesExample) {
  const auto error_message = [](const Address& address) {
    const FieldErrors errors = check_address(address);
    return errors.size() == 1 ? std::string(errors[0].detail) : "";
  };
  EXPECT_EQ(error_message(make_address("US", "9410", "San Francisco", "CA")),
            "A postal code in this country looks like 94105.");
  EXPECT_EQ(error_message(make_address("EE", "", "Tartu")),
            "The postal code is required. In this country it looks like 69501.");
  EXPECT_EQ(error_message(make_address("PE", "150", "Lima")),
            "A postal code in this country looks like 15001; it can be left out.");
}

TEST(Address, AcceptsUnknownRegionName) {
  EXPECT_EQ(failures(make_address("US", "10001", "New York", "Empire State")), Texts{});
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

Texts failures(std::string_view name, std::string_view email) {
  Texts texts;
  for (const FieldError& error : check_customer(name, email)) {
    texts.push_back(std::string(error.pointer) + " " + std::string(error.code));
  }
  return texts;
}

TEST(Customer, RequiresValidNameAndEmail) {
  EXPECT_EQ(failures("Ada Lovelace", "ada@example.com"), Texts{});
  EXPECT_EQ(failures("   ", ""), (Texts{"/customer/name required", "/customer/email required"}));
  EXPECT_EQ(failures("A\nB", "ada"), (Texts{"/customer/name invalid", "/customer/email invalid"}));
}

// The HTTP API allows 200 characters, which is more than 200 bytes in most scripts.
TEST(Customer, NameLengthIsCountedInCharacters) {
  std::string name;
  for (int i = 0; i < 200; ++i) name += "倉";
  EXPECT_EQ(failures(name, "ada@example.com"), Texts{});
  EXPECT_EQ(failures(name + "倉", "ada@example.com"), Texts{"/customer/name too_long"});
}

TEST(Email, AcceptsCommonForms) {
  for (const std::string_view email :
       {"a@b.co", "ada.lovelace+books@example.co.uk", "o'brien@example.ie", "x_y-z@sub.example.com",
        "用户@例子.公司", "1234567890@example.com", "a@xn--bcher-kva.example"}) {
    EXPECT_TRUE(plausible_email(email)) << email;
  }
  EXPECT_TRUE(plausible_email(std::string(64, 'a') + "@example.com"));
}

TEST(Email, RejectsMalformedAddresses) {
  for (const std::string_view email :
       {"",        "a",       "@",        "a@",          "@b.co",      "a@b",           "a@b.",
        "a@.co",   "a@b..co", ".a@b.co",  "a.@b.co",     "a..b@c.de",  "a b@c.de",      "a@b@c.de",
        "a@-b.co", "a@b-.co", "a@b_c.co", "a@127.0.0.1", "\"a\"@b.co", "a@[127.0.0.1]", "a\n@b.co",
        "a,b@c.de"}) {
    EXPECT_FALSE(plausible_email(email)) << email;
  }
  EXPECT_FALSE(plausible_email(std::string(65, 'a') + "@example.com"));
  EXPECT_FALSE(plausible_email("a@" + std::string(64, 'b') + ".com"));
  std::string domain;
  for (int label = 0; label < 5; ++label) domain += std::string(60, 'c') + ".";
  EXPECT_FALSE(plausible_email("a@" + domain + "com")) << "longer than RFC 5321 allows";
}

}  // namespace
}  // namespace bookstore::validation
