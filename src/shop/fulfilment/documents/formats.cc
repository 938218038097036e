#include "documents/formats.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "i18n/locale_data.h"
#include "json/json.h"

namespace bookstore::documents {
namespace {

// The owner's names, if there are any, replace ICU's.
std::string month_text(int month, const Formats& formats) {
  const std::string own_names = formats.text("format.months");
  if (own_names.empty()) return i18n::month_name(month, formats.language());
  std::vector<std::string> names = absl::StrSplit(own_names, ',');
  names.resize(12, std::to_string(month));
  return names[static_cast<size_t>(month - 1)];
}

}  // namespace

Formats::Formats(const Shop& shop, std::string_view language) : templates_(*shop.templates) {
  const std::vector<std::string> known = templates_.languages();
  const auto prefer = [&](std::string_view code) {
    if (std::ranges::find(known, code) != known.end()) language_ = code;
  };
  const auto& pages = shop.settings->legal_pages;
  if (!pages.empty() && !pages.begin()->second.empty())
    prefer(pages.begin()->second.front().language);
  prefer(language);
}

std::string Formats::number(std::string digits) const {
  size_t end = std::min(digits.find('.'), digits.size());
  if (end < digits.size()) digits.replace(end, 1, text("format.decimal_separator"));
  for (; end > 3; end -= 3) digits.insert(end - 3, text("format.group_separator"));
  return digits;
}

std::string Formats::money(const money::Money& amount) const {
  return templates_.render(
      "format.money", language_,
      {{"amount", number(money::format_amount(amount))}, {"currency", amount.currency}});
}

std::string Formats::percent(int32_t basis_points) const {
  return templates_.render("format.percent", language_,
                           json::Object{{"number", number(percent_digits(basis_points))}});
}

std::string Formats::date(base::WallMs time_ms) const {
  const base::CivilTime civil = base::civil_from_wall(time_ms);
  return templates_.render("format.date", language_,
                           {{"day", std::to_string(civil.day)},
                            {"month", std::to_string(civil.month)},
                            {"month_name", month_text(civil.month, *this)},
                            {"year", std::to_string(civil.year)}});
}

std::string percent_digits(int32_t basis_points) {
  return absl::StrCat(basis_points / 100.0);
}

}  // namespace bookstore::documents
