#include "documents/example.h"

#include "documents/variables.h"

namespace bookstore::documents {

Shop example_shop(std::shared_ptr<const Templates> templates) {
  selling::Settings settings{.seller = {"Example Books GmbH",
                                        {"Beispielstraße 1", "10115 Berlin"},
                                        "DE",
                                        "shop@example.com",
                                        "+49 30 23125 000",
                                        "DE000000000"}};
  for (const std::string_view id : selling::kLegalPageIds)
    settings.legal_pages[std::string(id)] = {{"en", "", "Text of the page " + std::string(id)}};
  return {"Example Books", "https://shop.example",
          std::make_shared<const selling::Settings>(std::move(settings)), std::move(templates)};
}

fulfilment::Record example_record() {
  constexpr base::WallMs kOrderedMs = 1'772'445'600'000;  // 2026-03-02T10:00:00Z
  constexpr base::DurationMs kOneDayMs = 86'400'000;
  fulfilment::Record record;
  record.order = {
      .id = {"ord_01KJPZKE80ABCDEFGHJKMNPQRS"},
      .state = orders::State::kCompleted,
      .created_at_ms = kOrderedMs,
      .updated_at_ms = kOrderedMs + 1'000,
      .lines = {{"bk_1", "Middlemarch", 2, 1490, "new", {298, 7000, 2682, 175, 345, 23}},
                {"bk_2", "Bird Calendar", 1, 1299, "good", {130, 19000, 1169, 187, 150, 24}}},
      .total = {"EUR", 4346},
      .card_brand = "visa",
      .card_last4 = "4242",
      .terms = {true, "DE", 2, 4, "SPRING10"}};
  record.customer = {"Ada Lovelace", "ada@example.org"};
  record.billing_address = {"12 St James's Square", "", "London", "", "SW1Y 4JH", "GB"};
  record.destination = {"Emmy Noether", {"Bunsenstraße 3", "", "Göttingen", "", "37073", "DE"}};
  record.shipments = {{.id = "shp_1",
                       .created_at_ms = kOrderedMs + kOneDayMs,
                       .carrier = "DHL",
                       .tracking_number = "00340434",
                       .tracking_url = "https://carrier.example/track?id=00340434&language=en",
                       .lines = {{"bk_1", 2}}}};
  record.withdrawals = {{kOrderedMs + 5 * kOneDayMs, "One copy is enough.", false}};
  record.refunds = {{.id = "ref_1",
                     .created_at_ms = kOrderedMs + 8 * kOneDayMs,
                     .reason = "Returned in time",
                     .amount = {1341, 88},
                     .status = fulfilment::RefundStatus::kSucceeded,
                     .parts = {{.book_id = "bk_1", .returned = 1, .goods = {1341, 88}}}}};
  return record;
}

json::Object example_format_variables() {
  return {{"format.money", {{"amount", "1.00"}, {"currency", "EUR"}}},
          {"format.percent", json::Object{{"number", "7"}}},
          {"format.edition", json::Object{{"edition", "2nd"}}},
          {"format.volume", {{"series", "S"}, {"volume", "1"}}},
          {"format.date", {{"day", "2"}, {"month", "3"}, {"month_name", "M"}, {"year", "2026"}}}};
}

json::Object example_variables(std::shared_ptr<const Templates> templates) {
  const Shop shop = example_shop(std::move(templates));
  const Variables variables(shop, "en");
  const fulfilment::Record record = example_record();
  json::Object mail = *variables.mail(MailKind::kConfirmation, record, "");
  for (const auto& [kind, detail] : kExampleMails)
    mail[to_text(kind)] = variables.mail(kind, record, detail)->at(to_text(kind));
  const Packing packing{{record}};
  return {{"subject.txt", mail},
          {"mail.txt", mail},
          {"mail.html", mail},
          {"page.html", variables.page("receipt.title", {record.order.id.value})},
          {"receipt.html", variables.receipt(record)},
          {"packing_slip.html", variables.packing_slip(record)},
          {"pick_list.html", variables.pick_list(packing)}};
}

}  // namespace bookstore::documents
