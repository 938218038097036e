// Tests that SecretScanner detects each encoding. Otherwise an empty scan would prove nothing.
#include "secret_scanner.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

namespace bookstore::canary {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr char kNumber[] = "4012888888881881";

std::vector<std::string> find(std::string_view bytes) {
  SecretScanner scanner;
  scanner.add_number(kNumber);
  scanner.add_code("7391");
  return scanner.find(bytes);
}

TEST(SecretScanner, FindsNumberInEveryEncoding) {
  EXPECT_THAT(find("x4012888888881881y"), Contains("text"));
  EXPECT_THAT(find("card=4012 8888 8888 1881."), Contains("groups"));
  EXPECT_THAT(find("4012-8888-8888-1881"), Contains("groups with hyphens"));
  EXPECT_THAT(find("?q=4012%208888%208888%201881"), Contains("groups, percent-encoded"));
  EXPECT_THAT(find("34303132383838383838383831383831"), Contains("hexadecimal"));
  EXPECT_THAT(find("\x40\x12\x88\x88\x88\x88\x18\x81"), Contains("BCD"));
  // Base64 of "4012888888881881", "x4012…" and "xx4012…", each followed by another byte.
  EXPECT_THAT(find("NDAxMjg4ODg4ODg4MTg4MXo="), Contains("base64 + 0"));
  EXPECT_THAT(find("eDQwMTI4ODg4ODg4ODE4ODF6"), Contains("base64 + 1"));
  EXPECT_THAT(find("eHg0MDEyODg4ODg4ODgxODgxeg=="), Contains("base64 + 2"));
  std::string wide;
  for (const char c : std::string(kNumber)) wide += std::string{c, '\0'};
  EXPECT_THAT(find(wide), Contains("UTF-16, little"));
}

TEST(SecretScanner, FindsCodeAfterFieldName) {
  EXPECT_THAT(find(R"({"cvc":"7391"})"), ElementsAre("code"));
  EXPECT_THAT(find(R"("{\"cvv\":\"7391\"}")"), ElementsAre("code"));
  EXPECT_THAT(find("cvc=7391"), ElementsAre("code"));
}

TEST(SecretScanner, IgnoresOtherDigits) {
  EXPECT_THAT(find("4012888888881882 7391 401288888888"), IsEmpty());
}

TEST(SecretScanner, ScansNestedFilesToTheEnd) {
  const std::filesystem::path folder =
      std::filesystem::temp_directory_path() / "canary-scanner-test";
  std::filesystem::create_directories(folder / "a/b");
  std::ofstream(folder / "a/b/log") << std::string(1 << 20, ' ') << kNumber << "\n";
  SecretScanner scanner;
  scanner.add_number(kNumber);
  EXPECT_THAT(scanner.find_in_files(folder), ElementsAre(HasSubstr("a/b/log: text")));
  std::filesystem::remove_all(folder);
}

}  // namespace
}  // namespace bookstore::canary
