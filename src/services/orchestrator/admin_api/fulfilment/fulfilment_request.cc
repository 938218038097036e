#include "orchestrator/admin_api/fulfilment/fulfilment_request.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "json/json.h"

namespace bookstore::orchestrator {
namespace {

constexpr size_t kFulfilmentLinesMax = 100;
constexpr int64_t kFulfilmentCopiesMax = 99;

// Calls `read(reader, book_id, quantity)` for each element of `lines`, if that field is present.
template <class Read>
void read_fulfilment_lines(checkout::FieldReader& reader, const Read& read) {
  if (reader.find("lines") == nullptr) return;
  const json::Array* const lines = reader.array("lines", 1, kFulfilmentLinesMax);
  for (size_t i = 0; lines != nullptr && i < lines->size(); ++i) {
    auto line = reader.element("lines", i, (*lines)[i]);
    if (!line) continue;
    const std::string book_id = line->code("book_id", 64);
    read(*line, book_id, static_cast<uint32_t>(line->integer("quantity", 1, kFulfilmentCopiesMax)));
    line->reject_unknown_fields();
  }
}

// The URL becomes a link in pages and e-mails, so other schemes such as javascript: are unsafe.
bool is_tracking_url(const std::string& url) {
  const size_t host = absl::StartsWithIgnoreCase(url, "https://")  ? 8
                      : absl::StartsWithIgnoreCase(url, "http://") ? 7
                                                                   : url.size();
  return host < url.size() && std::ranges::all_of(url, absl::ascii_isgraph);
}

}  // namespace

std::optional<bool> read_optional_flag(checkout::FieldReader& reader, std::string_view name) {
  const json::Value* const value = reader.find(name);
  if (value == nullptr) return std::nullopt;
  if (value->is_bool()) return value->get_bool();
  reader.reject(name, "wrong_type", "Must be true or false.");
  return std::nullopt;
}

std::string read_provider_refund_id(checkout::FieldReader& reader) {
  return reader.code("provider_refund_id", 255);
}

fulfilment::ShipmentRequest read_shipment_request(checkout::FieldReader& reader) {
  // Tracking data are read as codes, because a parcel number can look like a card number.
  fulfilment::ShipmentRequest request{
      .carrier = reader.text("carrier", 100),
      .tracking_number = reader.optional_code("tracking_number", 100),
      .tracking_url = reader.optional_code("tracking_url", 500)};
  if (!request.tracking_url.empty() && !is_tracking_url(request.tracking_url))
    reader.reject("tracking_url", "invalid", "Must be an http or https URL without spaces.");
  read_fulfilment_lines(reader, [&](auto&, const std::string& book_id, uint32_t quantity) {
    request.lines.push_back({book_id, quantity});
  });
  return request;
}

fulfilment::RefundRequest read_refund_request(checkout::FieldReader& reader, bool preview) {
  fulfilment::RefundRequest request;
  request.reason = preview ? reader.optional_text("reason", 500) : reader.text("reason", 500);
  request.all = read_optional_flag(reader, "all").value_or(false);
  request.restock = read_optional_flag(reader, "restock").value_or(false);
  request.delivery = read_optional_flag(reader, "delivery").value_or(false);
  read_fulfilment_lines(reader, [&](auto& line, const std::string& book_id, uint32_t quantity) {
    request.lines.push_back({book_id, quantity, read_optional_flag(line, "returned"),
                             read_optional_flag(line, "restock").value_or(false)});
  });
  const bool by_amount = reader.find("amount") != nullptr;
  const bool by_line = reader.find("lines") != nullptr || request.delivery;
  if (by_amount) request.amount_minor = reader.integer("amount", 1, shop::kAmountMaxMinor);
  if (by_amount + by_line + request.all != 1) {
    reader.reject(request.all ? "all" : "amount", "invalid",
                  "Give exactly one of: all; lines, delivery or both; amount.");
  }
  if (request.restock && !request.all)
    reader.reject("restock", "invalid", "Applies only to `all`. Each line has its own `restock`.");
  if (reader.find("provider_refund_id") != nullptr) {
    request.provider_refund_id = read_provider_refund_id(reader);
    if (!by_amount) reader.reject("provider_refund_id", "invalid", "Applies only to `amount`.");
  }
  return request;
}

}  // namespace bookstore::orchestrator
