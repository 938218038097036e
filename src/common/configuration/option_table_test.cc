#include "configuration/option_table.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "base/file.h"
#include "order_executor/state_machine/format_version.h"

namespace bookstore::configuration {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

std::string error_of(const char* name, const std::string& value) {
  return process::value_error(find_option(kAllServices, name)->type, value);
}

TEST(OptionTable, NamesAreUniquePerProgramAndDefaultsAreValid) {
  using Kind = process::OptionType::Kind;
  for (const TableOption& option : option_table()) {
    SCOPED_TRACE(option.name);
    EXPECT_EQ(find_option(static_cast<Programs>(option.programs), option.name), &option);
    const Kind kind = option.type.kind;
    const bool needs_default =
        kind == Kind::kFlag || kind == Kind::kInteger || kind == Kind::kDuration;
    if (*option.default_value == '\0' && !needs_default) continue;
    EXPECT_EQ(process::value_error(option.type, option.default_value), "");
  }
}

TEST(OptionTable, HoldFormatEndsAtTheNewestFormat) {
  EXPECT_EQ(find_option(kExecutor, "hold-format")->type.max, order_executor::kFormat);
}

TEST(OptionTable, NoneIsAnEmptyListOnlyWhereItIsDocumented) {
  EXPECT_EQ(options_of(kUp).list("allow-origin").size(), 0u);
  EXPECT_EQ(options_of(kExecutor).set("members", "none").list("members").size(), 1u);
  EXPECT_EQ(options_of(kFraud).set("ip-countries", "none").list("ip-countries").size(), 1u);
}

TEST(OptionTable, SummaryOmitsCredentials) {
  for (const Service& service : services()) {
    process::Options options = options_of(service.program);
    for (const char* name : {"database", "sandbox-database", "fault-server", "smtp-user"})
      if (find_option(service.program, name) != nullptr) options.set(name, "hunter2");
    EXPECT_THAT(options.summary(), Not(HasSubstr("hunter2"))) << service.role;
  }
}

TEST(OptionTable, MisplacedSecretIsRejectedAndNotQuoted) {
  const std::array<const char*, 3> cases[] = {
      {"stripe-publishable-key", "sk_live_xyz", "is a secret key"},
      {"stripe-publishable-key", "pk_live_a sk_live_xyz", "must be one key"},
      {"stripe-publishable-key", "pk_test_", "must be one key"},
      {"stripe-secret-key-file", "sk_live_xyz", "path of a file"},
      {"stripe-secret-key-file", "/shop/sk_live_xyz0123456789abcdef", "path of a file"},
      {"stripe-webhook-secret-file", "whsec_xyz", "path of a file"},
      {"stripe-shop-id", "rk_test_xyz", "looks like a key"},
      {"payment-provider", "sk_live_xyz", "must be sandbox or stripe"},
      {"smtp-url", "smtp://shop:xyz@mail.example", "without a user or password"},
      {"public-url", "https://shop:xyz@shop.example", "must be a URL"}};
  for (const auto& [name, value, error] : cases)
    EXPECT_THAT(error_of(name, value), AllOf(HasSubstr(error), Not(HasSubstr("xyz")))) << name;
  EXPECT_EQ(error_of("stripe-secret-key-file", "/shop/sk_live_of_our_own_shop.txt"), "");
}

TEST(OptionTable, StripeUrlAllowsPlainHttpOnlyOnLoopback) {
  for (const char* url :
       {"https://a.example/", "http://127.0.0.1:1/a", "http://[::1]:1", "http://localhost"})
    EXPECT_EQ(error_of("stripe-api-url", url), "") << url;
  for (const char* url :
       {"http://api.stripe.com", "http://localhost.example", "http://127.0.0.1@a.example",
        "http://10.0.0.1", "https://api.stripe.com/v1", "file:///a", ""})
    EXPECT_NE(error_of("stripe-api-url", url), "") << url;
}

TEST(OptionTable, RetentionPeriodNeedsAUnitAndAtLeastOneHour) {
  for (const char* period : {"", "1h", "3650d", "never"})
    EXPECT_EQ(error_of("retain-rejected-orders", period), "") << period;
  for (const char* period : {"0", "30", "59m", "2y", "36501d", "off"})
    EXPECT_THAT(error_of("retain-rejected-orders", period), HasSubstr("1h to 36500d")) << period;
}

TEST(OptionTable, ConfirmedDateMustBeACalendarDate) {
  EXPECT_EQ(error_of("retention-confirm-date", "2031-02-03"), "");
  for (const char* date : {"yes", "2031-02-30", "2031-2-3"})
    EXPECT_THAT(error_of("retention-confirm-date", date), HasSubstr("YYYY-MM-DD")) << date;
}

std::string reference_row(const TableOption& option, Programs section) {
  std::string usage = absl::StrCat("--", option.name);
  if (*option.type.value_name != '\0')
    usage += " " + absl::StrReplaceAll(option.type.value_name, {{"|", "\\|"}});
  std::string default_value = option.has(kRequired) ? "required" : "";
  if (*option.default_value != '\0') default_value = absl::StrCat("`", option.default_value, "`");
  std::string description = absl::StrCat(option.help, ".");
  if (option.has(kSecret)) description += " *Secret.*";
  if (option.has(kSetByUp)) description += " *Set by `up`.*";
  if (section != kUp && option.belongs_to(kUp)) description += " *Option of `up`.*";
  return absl::StrCat("| `", usage, "` | ", default_value, " | ",
                      process::describe_bounds(option.type), " | ", description, " |\n");
}

// Replaces the text between the markers `name` in `page` with the options of `section`.
void write_reference(std::string& page, const std::string& name, Programs section) {
  const std::string marker = "<!-- options: " + name + " -->\n";
  std::string table = marker + "| Option | Default | Range | Description |\n|---|---|---|---|\n";
  for (const TableOption& option : option_table()) {
    const bool is_common = option.programs == kAllServices;
    if (option.belongs_to(section) && is_common == (section == kAllServices))
      table += reference_row(option, section);
  }
  const size_t from = page.find(marker), to = page.find("<!-- /options -->", from);
  ASSERT_NE(to, std::string::npos) << "no markers for " << name;
  page.replace(from, to - from, table);
}

// With BOOKSTORE_REWRITE_DOCS=1, this test rewrites the tables in the page. Review the diff.
TEST(OptionTable, EqualsConfigurationReference) {
  const std::string file = BOOKSTORE_SOURCE_DIR "/docs/configuration.md";
  const std::string page = base::read_file(file).value();
  std::string expected = page;
  write_reference(expected, "up", kUp);
  write_reference(expected, "all", kAllServices);
  for (const Service& service : services())
    write_reference(expected, service.role, service.program);
  if (std::getenv("BOOKSTORE_REWRITE_DOCS") != nullptr && expected != page) {
    std::ofstream(file) << expected;
    return;
  }
  EXPECT_EQ(page, expected) << "run configuration_test with BOOKSTORE_REWRITE_DOCS=1";
}

std::vector<std::string> unknown(std::vector<const char*> environment) {
  environment.push_back(nullptr);
  return unknown_variables(environment.data());
}

TEST(UnknownVariables, AreNamedWithoutTheirValues) {
  EXPECT_THAT(unknown({"PATH=/bin", "BOOKSTORE_DATABSE=password=x", "BOOKSTORE_DATABASE=x",
                       "BOOKSTORE_SMTP_PORT=587", "BOOKSTORE_EXECUTORS=5", "BOOKSTORE_PORT_"}),
              ::testing::ElementsAre("BOOKSTORE_DATABSE", "BOOKSTORE_SMTP_PORT",
                                     "BOOKSTORE_EXECUTORS", "BOOKSTORE_PORT_"));
}

TEST(UnknownVariables, ExcludeKubernetesServiceLinks) {
  EXPECT_THAT(unknown({"BOOKSTORE_SERVICE_HOST=10.0.0.1", "BOOKSTORE_FRAUD_SERVICE_PORT=7102",
                       "BOOKSTORE_FRAUD_SERVICE_PORT_GRPC=7102", "BOOKSTORE_PORT=tcp://10.0.0.1:80",
                       "BOOKSTORE_EXECUTOR_1_PORT_7201_TCP=tcp://10.0.0.2:7201",
                       "BOOKSTORE_PORT_80_TCP_PORT=80", "BOOKSTORE_PORT_80_TCP_ADDR=10.0.0.1"}),
              ::testing::IsEmpty());
}

// Returns the variables that C++, Python, shell or Compose text reads.
std::vector<std::string> variables_read_by(const std::string& source) {
  std::vector<std::string> names;
  for (const std::string reader : {"getenv(\"", "environ.get(\"", "${"}) {
    for (size_t at = 0; (at = source.find(reader + "BOOKSTORE_", at)) != source.npos;) {
      at += reader.size();
      names.push_back(
          source.substr(at, source.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ_", at) - at));
    }
  }
  return names;
}

TEST(UnknownVariables, ExcludeThoseThatTheProjectReads) {
  const std::filesystem::path root = BOOKSTORE_SOURCE_DIR;
  size_t count = 0;
  for (const char* folder : {"apps", "bench", "deploy", "src", "tests", "tools"}) {
    for (const auto& entry : std::filesystem::recursive_directory_iterator(root / folder)) {
      const std::string extension = entry.path().extension();
      if (!::testing::Value(extension, ::testing::AnyOf(".cc", ".h", ".py", ".sh", ".yaml")))
        continue;
      for (const std::string& name :
           variables_read_by(base::read_file(entry.path()).value_or(""))) {
        ++count;
        EXPECT_THAT(unknown({name.c_str()}), ::testing::IsEmpty())
            << "read by " << entry.path() << "; add it to kOtherVariables";
      }
    }
  }
  EXPECT_GT(count, 30u);
}

}  // namespace
}  // namespace bookstore::configuration
