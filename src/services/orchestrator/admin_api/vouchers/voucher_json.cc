#include "orchestrator/admin_api/vouchers/voucher_json.h"

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "money/money.h"

namespace bookstore::orchestrator {
namespace {

using checkout::FieldReader;

constexpr int64_t kVoucherMinorMax = 1'000'000'000'000;
constexpr base::WallMs kVoucherExpiryMaxMs = 253'402'300'799'999;  // The end of the year 9999.

int64_t read_voucher_integer(FieldReader& reader, std::string_view name, int64_t max) {
  const json::Value* value = reader.find(name);
  if (value == nullptr || !value->is_string()) return reader.integer(name, 1, max);
  reader.reject(name, "wrong_type", "Must be a number.");
  return 0;
}

// Returns an empty currency if the field is absent.
money::Money read_voucher_money(FieldReader& reader, std::string_view name) {
  auto money = reader.optional_object(name);
  if (!money) return {};
  const money::Money result{money->code("currency", 3),
                            read_voucher_integer(*money, "minor", kVoucherMinorMax)};
  if (!result.currency.empty() && !money::currency_decimals(result.currency))
    money->reject("currency", "invalid", "Must be an ISO 4217 currency code, such as EUR.");
  money->reject_unknown_fields();
  return result;
}

void read_voucher_value(FieldReader& reader, shop::Voucher& voucher) {
  const money::Money amount = read_voucher_money(reader, "amount");
  const money::Money minimum = read_voucher_money(reader, "minimum");
  const bool is_percentage = reader.find("percentage_basis_points") != nullptr;
  if (is_percentage) {
    voucher.percentage_basis_points =
        static_cast<int32_t>(read_voucher_integer(reader, "percentage_basis_points", 10'000));
  }
  if (is_percentage == (reader.find("amount") != nullptr))
    reader.reject("amount", "invalid", "Give either an amount or a percentage.");
  voucher.currency = amount.currency.empty() ? minimum.currency : amount.currency;
  if (!minimum.currency.empty() && minimum.currency != voucher.currency)
    reader.reject("minimum", "invalid", "Must be in the currency of the amount.");
  voucher.amount_minor = amount.minor;
  voucher.minimum_minor = minimum.minor;
}

std::string read_voucher_code(FieldReader& reader) {
  const std::string text = reader.optional_text("code", shop::kVoucherCodeLengthMax);
  const auto code = shop::normalise_voucher_code(text);
  const json::Value* sent = reader.find("code");
  if (sent != nullptr && sent->is_string() && (!code || sent->get_string() != text)) {
    reader.reject(
        "code", "invalid",
        absl::StrCat("Must be ", shop::kVoucherCodeLengthMin, " to ", shop::kVoucherCodeLengthMax,
                     " letters from A to Z, digits, hyphens or underscores."));
  }
  return code.value_or("");
}

std::optional<base::WallMs> read_voucher_expiry(FieldReader& reader) {
  const std::string text = reader.optional_text("expires_at", 40);
  const json::Value* sent = reader.find("expires_at");
  if (sent == nullptr || !sent->is_string()) return std::nullopt;
  absl::Time time;
  if (absl::ParseTime(absl::RFC3339_full, text, &time, nullptr)) {
    const base::WallMs time_ms = absl::ToUnixMillis(time);
    if (time_ms >= 0 && time_ms <= kVoucherExpiryMaxMs) return time_ms;
  }
  reader.reject("expires_at", "invalid",
                "Must be a time from 1970 to 9999, such as 2030-12-31T23:00:00Z.");
  return std::nullopt;
}

std::vector<std::string> read_excluded_books(FieldReader& reader) {
  std::vector<std::string> names;
  if (reader.find("excluded_books") == nullptr) return names;
  const json::Array* array = reader.array("excluded_books", 0, shop::kExcludedBooksMax);
  if (array == nullptr) return names;
  for (const json::Value& name : *array) {
    if (name.is_string()) {
      names.emplace_back(name.get_string());
      continue;
    }
    reader.reject("excluded_books", "wrong_type", "Must contain only strings.");
    break;
  }
  return names;
}

std::string_view voucher_status(const shop::Voucher& voucher, base::WallMs now_ms) {
  if (voucher.disabled) return "disabled";
  if (voucher.expires_at_ms && *voucher.expires_at_ms <= now_ms) return "expired";
  if (voucher.uses_max && voucher.uses >= *voucher.uses_max) return "used_up";
  return "active";
}

}  // namespace

VoucherInput read_voucher_input(FieldReader& reader) {
  VoucherInput input;
  shop::Voucher& voucher = input.voucher;
  voucher.code = read_voucher_code(reader);
  read_voucher_value(reader, voucher);
  voucher.expires_at_ms = read_voucher_expiry(reader);
  if (reader.find("uses_max") != nullptr)
    voucher.uses_max = read_voucher_integer(reader, "uses_max", shop::kVoucherUsesMax);
  if (const json::Value* disabled = reader.find("disabled")) {
    if (!disabled->is_bool()) reader.reject("disabled", "wrong_type", "Must be true or false.");
    voucher.disabled = disabled->is_bool() && disabled->get_bool();
  }
  input.excluded_books = read_excluded_books(reader);
  // An empty `uses_max` or `expires_at` must not silently remove the limit.
  reader.reject_empty_fields();
  return input;
}

json::Object voucher_json(const shop::StoredVoucher& stored, base::WallMs now_ms) {
  const shop::Voucher& voucher = stored.voucher;
  json::Object object{{"id", stored.id},
                      {"version", stored.revision},
                      {"code", voucher.code},
                      {"status", voucher_status(voucher, now_ms)},
                      {"disabled", voucher.disabled},
                      {"uses", voucher.uses},
                      {"created_at", base::format_rfc3339(stored.created_at_ms)}};
  const auto add_money = [&](std::string_view name, int64_t minor) {
    if (minor > 0) object[name] = json::Object{{"currency", voucher.currency}, {"minor", minor}};
  };
  add_money("amount", voucher.amount_minor);
  add_money("minimum", voucher.minimum_minor);
  if (voucher.percentage_basis_points > 0)
    object["percentage_basis_points"] = voucher.percentage_basis_points;
  if (voucher.expires_at_ms) object["expires_at"] = base::format_rfc3339(*voucher.expires_at_ms);
  if (voucher.uses_max) object["uses_max"] = *voucher.uses_max;
  json::Array books;
  for (size_t at = 0; at < voucher.excluded_book_ids.size(); ++at) {
    json::Object book;
    book["id"] = voucher.excluded_book_ids[at];
    if (!stored.excluded_titles[at].empty()) book["title"] = stored.excluded_titles[at];
    books.push_back(std::move(book));
  }
  object["excluded_books"] = std::move(books);
  return object;
}

}  // namespace bookstore::orchestrator
