// Fuzzes the fraud rules parser. An input must be rejected with a message or yield valid rules.
#include <cstdint>
#include <string_view>

#include "expect.h"
#include "fraud_detection/rules_file.h"

using namespace bookstore::fraud_detection;

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const auto rules = parse_rules({reinterpret_cast<const char*>(data), size});
  if (!rules.ok()) {
    FUZZ_EXPECT(!rules.status().message().empty());
    return 0;
  }
  FUZZ_EXPECT(!rules->version.empty() && !rules->rules.empty());
  FUZZ_EXPECT(rules->review_from <= rules->reject_from);
  Features all{};
  all.fill(1e18);
  for (const Rule& rule : rules->rules) {
    FUZZ_EXPECT(rule.weight > 0 && rule.weight < 1);
    for (const Condition& condition : rule.when) FUZZ_EXPECT(condition.feature < kFeatureCount);
  }
  const Score zero_score = score(Features{}, *rules);
  const Score max_score = score(all, *rules);
  FUZZ_EXPECT(zero_score.value == 0 && zero_score.reasons.empty());
  FUZZ_EXPECT(max_score.value >= 0 && max_score.value <= 1);
  return 0;
}
