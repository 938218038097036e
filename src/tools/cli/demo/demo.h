#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cli/demo/shop_client.h"

namespace bookstore::cli {

// One thing that a shop must do right: what should come of it in one line, and a way to see what
// does, in the same words.
struct DemoStep {
  std::string name;
  std::string expected;
  std::function<absl::StatusOr<std::string>()> play;
};

// Returns the eight demo steps: three that succeed and five that fail. Each run uses new
// shoppers. The shop, clock and random must outlive the steps.
// `order_ids` (may be null) gets every order that the shop names, and outlives the steps too.
std::vector<DemoStep> demo_steps(Shop& shop, const base::Clock& clock, base::Random& random,
                                 std::vector<std::string>* order_ids = nullptr);

// Plays them against the platform of this folder; 0 when all came out as expected and, where asked,
// every order's timeline is as it has to be.
int demo(const std::filesystem::path& state, bool check_causality);

}  // namespace bookstore::cli
