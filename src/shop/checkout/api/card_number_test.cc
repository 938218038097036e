#include "checkout/api/card_number.h"

#include <gtest/gtest.h>

namespace bookstore::checkout {
namespace {

TEST(CardNumber, IsDetectedInAnyFormat) {
  for (const char* text : {
           "4012888888881881",
           "4012 8888 8888 1881",
           "4012-8888-8888-1881",
           "4012.8888.8888.1881",
           "card 4012888888881881, thanks",
           "４０１２　８８８８　８８８８　１８８１",
           "٤٠١٢٨٨٨٨٨٨٨٨١٨٨١",
           "4012\u00a08888\u00a08888\u00a01881",
           "40128888\u200b88881881",
           "3782 822463 10005",
           "5018 0000 0009",       // Maestro, 12 digits
           "6304000000000000018",  // Maestro, 19 digits
           "4222222222222",        // Legacy Visa, 13 digits
           "Mill Lane 7 4012 8888 8888 1881",
           "4012 8888 8888 1881 12/30 123",
           "ada4012888888881881@example.org",
           "a-4012-8888-8888-1881-1230-123-0",
           "9f1c2d3e-5a6b-4c7d-8e9f-0a1b2c3d4e5f 4012888888881881",
       }) {
    EXPECT_TRUE(contains_card_number(text)) << text;
  }
}

TEST(CardNumber, OtherNumbersAreNotDetected) {
  for (const char* text : {
           "",
           "12 St James's Square",
           "4012 8888 8888 1882",  // wrong check digit
           "+49 151 2345 6787",    // Phone number that is also a valid 13-digit Visa number
           "tel 0049 151 2345 6787",
           "mobile 639170000009",  // Manila; passes the Luhn check
           "Order 501234567896",
           "Packstation 145, 12345678",
           "978-0-14-143951-8",
           "9f1c2d3e4012888888881881fa0b1c2d@example.org",
           "ada.9f1c2d3e-5a6b-4c7d-4012-888888881881@example.org",
           "DE89 3704 0044 0532 0130 00",
           "00340434161094000009",  // Parcel tracking number
           "1 2 3 4 5 6 7 8 9 10 11 12 13",
       }) {
    EXPECT_FALSE(contains_card_number(text)) << text;
  }
}

TEST(CardNumber, TransposedDigitsAreMistyped) {
  EXPECT_FALSE(mistyped_card_number("4012888888881881"));
  EXPECT_TRUE(mistyped_card_number("4012888888881818"));
  EXPECT_FALSE(mistyped_card_number("6212345678900000")) << "UnionPay has no check digit";
}

}  // namespace
}  // namespace bookstore::checkout
