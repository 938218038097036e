#include "orders/order.h"

#include "base/check.h"
#include "base/enum_names.h"

namespace bookstore::orders {
namespace {

constexpr std::array<std::string_view, 3> kShippingTexts = {"express", "standard", "economy"};
static_assert(base::names_match<ShippingClass>(kShippingTexts));

}  // namespace

std::string_view to_text(ShippingClass shipping_class) {
  const auto index = static_cast<size_t>(shipping_class);
  BOOKSTORE_CHECK(index < kShippingTexts.size(), "class ", index);
  return kShippingTexts[index];
}

std::optional<ShippingClass> shipping_class_from_text(std::string_view text) {
  for (size_t index = 0; index < kShippingTexts.size(); ++index) {
    if (kShippingTexts[index] == text) return static_cast<ShippingClass>(index);
  }
  return std::nullopt;
}

bool is_business_rejection(std::string_view rejection_reason) {
  return rejection_reason != kReasonUnavailable && rejection_reason != kReasonAbandoned &&
         rejection_reason != kReasonSuperseded;
}

}  // namespace bookstore::orders
