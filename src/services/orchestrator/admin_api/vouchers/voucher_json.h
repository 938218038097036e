#pragma once

#include <string>
#include <vector>

#include "checkout/api/field_reader.h"
#include "json/json.h"
#include "shop/vouchers/voucher_store.h"

namespace bookstore::orchestrator {

// The schema VoucherInput of openapi.json.
struct VoucherInput {
  shop::Voucher voucher;  // Without `excluded_book_ids`. The code is empty if it was omitted.
  std::vector<std::string> excluded_books;  // Book ids or ISBNs, as sent.
};
// Records every invalid field in `reader`.
VoucherInput read_voucher_input(checkout::FieldReader& reader);

// Returns the schema Voucher of openapi.json, with the status at `now_ms`.
json::Object voucher_json(const shop::StoredVoucher& stored, base::WallMs now_ms);

}  // namespace bookstore::orchestrator
