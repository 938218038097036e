#include "validation/customer.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace bookstore::validation {
namespace {

using Texts = std::vector<std::string>;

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
