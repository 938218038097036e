#include "causality/host_name.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "base/random.h"

namespace bookstore::causality {
namespace {

std::string written(const HostName& host) {
  std::array<char, HostName::kWireMax> bytes;
  return {bytes.data(), host.write(bytes.data())};
}

// Returns a name of any valid length with a service prefix, a near miss or no prefix.
std::string random_name(base::SeededRandom& random) {
  constexpr std::array<std::string_view, 8> kPrefixes = {
      "", "executor", "executo", "fraud", "orchestrator", "verification", "x", "payments-of-"};
  std::string name(kPrefixes[random.below(kPrefixes.size())]);
  const size_t room = HostName::kLengthMax - name.size();
  for (size_t remaining = random.below(room + 1); remaining > 0; --remaining)
    name += "az09._#-"[random.below(8)];
  return name.empty() ? "a" : name;
}

TEST(HostName, TextAndWireFormRoundTrip) {
  base::SeededRandom random(1);
  for (int i = 0; i < 100'000; ++i) {
    const std::string name = random_name(random);
    const auto host = HostName::of(name);
    ASSERT_TRUE(host) << name;
    ASSERT_EQ(host->text(), name);
    const std::string wire = written(*host);
    HostName read;
    ASSERT_TRUE(read.read(static_cast<uint8_t>(wire[0]), std::string_view(wire).substr(2))) << name;
    ASSERT_EQ(read, *host) << name;
  }
}

TEST(HostName, ServiceNamesSortLexicographicallyAfterOtherNames) {
  const std::vector<std::string> names = {
      "executor-1",     "executor-1.10",          "executor-1.9", "fraud",      "fraud#2",
      "orchestrator-1", "orchestrator-1.2.3.4.5", "payment",      "suggestions"};
  ASSERT_TRUE(std::is_sorted(names.begin(), names.end()));
  for (size_t i = 1; i < names.size(); ++i) {
    EXPECT_LT(*HostName::of(names[i - 1]), *HostName::of(names[i])) << names[i];
  }
  EXPECT_LT(*HostName::of("zebra"), *HostName::of("executor"));
}

TEST(HostName, RejectsInvalidCharactersAndLengths) {
  for (const std::string& name : {std::string(), std::string("has space"), std::string("Upper"),
                                  std::string(24, 'a'), "executor-" + std::string(15, '1')}) {
    EXPECT_FALSE(HostName::of(name)) << name;
  }
}

TEST(HostName, RejectsNonCanonicalWireForm) {
  constexpr uint8_t kNoService = 0xff, kUnknownCode = 7;
  HostName host;
  EXPECT_FALSE(host.read(kNoService, "fraud")) << "service prefix is not abbreviated";
  EXPECT_FALSE(host.read(kNoService, "")) << "empty name";
  EXPECT_FALSE(host.read(kUnknownCode, "-1")) << "unknown service code";
  EXPECT_TRUE(host.read(kNoService, "fraught"));
}

}  // namespace
}  // namespace bookstore::causality
