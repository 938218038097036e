#include "documents/documents.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "documents/example.h"
#include "fulfilment/plan.h"
#include "fulfilment/record.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::documents {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class Documents : public ::testing::Test {
 protected:
  Mail mail(MailKind kind, std::string_view detail = "") {
    const auto rendered = render_mail(shop_, kind, record_, detail);
    EXPECT_OK(rendered);
    return rendered.value_or(Mail{});
  }
  // Returns the example order with nothing shipped or refunded.
  static fulfilment::Record unshipped(const std::string& id, const std::string& language = "") {
    fulfilment::Record record = example_record();
    record.order.id = {id};
    record.language = language;
    record.shipments.clear();
    record.refunds.clear();
    return record;
  }
  // Returns the example order after its cancellation, which made the refund "ref_1".
  static fulfilment::Record canceled() {
    fulfilment::Record record = unshipped("ord_1");
    const auto planned = fulfilment::plan_refund(record, {.all = true});
    record.refunds.emplace_back(std::get<fulfilment::RefundPlan>(planned).refund).id = "ref_1";
    return record;
  }

  Shop shop_ = example_shop(Templates::built_in());
  fulfilment::Record record_ = example_record();
};

TEST_F(Documents, ConfirmationHasTheWholeContractInBothForms) {
  const Mail confirmation = mail(MailKind::kConfirmation);
  for (const char* expected : {"ord_01KJPZKE80ABCDEFGHJKMNPQRS",
                               "order JKMNPQRS of 2 March 2026",
                               "Middlemarch",
                               "Used, good",
                               "EUR\u00a029.80",
                               "EUR\u00a042.79",
                               "Voucher SPRING10",
                               "−EUR\u00a04.28",
                               "EUR\u00a04.95",
                               "Includes 7% tax on EUR\u00a028.29",
                               "EUR\u00a01.98",
                               "Includes 19% tax on EUR\u00a011.08",
                               "EUR\u00a02.11",
                               "EUR\u00a043.46",
                               "working days: 2 to 4",
                               "37073 Göttingen",
                               "VAT ID DE000000000",
                               "https://shop.example/legal/returns?language=en",
                               "Germany",
                               "https://shop.example/orders/ord_01KJPZKE80ABCDEFGHJKMNPQRS"}) {
    EXPECT_THAT(confirmation.text, HasSubstr(expected));
    EXPECT_THAT(confirmation.html, HasSubstr(expected));
  }
  EXPECT_THAT(confirmation.text, Not(HasSubstr("\n\n\n")));
}

TEST_F(Documents, EachKindAndLanguageHasItsOwnSubject) {
  std::set<std::string> subjects;
  for (const char* language : {"en", "de"}) {
    record_.language = language;
    for (const auto& [kind, detail] : kExampleMails) {
      subjects.insert(mail(kind, detail).subject);
      EXPECT_EQ(mail_kind_from_text(to_text(kind)), kind);
    }
  }
  EXPECT_EQ(subjects.size(), 15u) << "the owner has one language";
  EXPECT_EQ(mail_kind_from_text("invoice"), std::nullopt);
}

TEST_F(Documents, MailsDescribeTheirOwnEvent) {
  EXPECT_THAT(mail(MailKind::kShipment, "shp_1").text,
              AllOf(HasSubstr("2 × Middlemarch"), Not(HasSubstr("Calendar")),
                    HasSubstr("separate parcel"), HasSubstr("id=00340434&language=en")));
  record_.shipments.push_back({.id = "shp_2", .carrier = "Post", .lines = {{"bk_2", 1}}});
  EXPECT_THAT(mail(MailKind::kShipment, "shp_2").text,
              AllOf(HasSubstr("1 × Bird Calendar"), Not(HasSubstr("separate parcel")),
                    Not(HasSubstr("Track"))));
  EXPECT_THAT(mail(MailKind::kRefund, "ref_1").text,
              AllOf(HasSubstr("refunded EUR\u00a013.41"), HasSubstr("1 × Middlemarch"),
                    Not(HasSubstr(record_.refunds[0].reason))));
  EXPECT_THAT(mail(MailKind::kWithdrawal, "1").text,
              AllOf(HasSubstr("7 March 2026 at 10:00 (UTC)"), HasSubstr("One copy is enough.")));
  EXPECT_THAT(mail(MailKind::kOrderLink, "https://a.example/#x&y").text,
              AllOf(HasSubstr("\nhttps://a.example/#x&y\n"), Not(HasSubstr("Ada"))));
  record_.order.state = orders::State::kCanceled;
  EXPECT_THAT(mail(MailKind::kNotCompleted).subject, HasSubstr("is canceled"));
}

TEST_F(Documents, RefundMailOfACanceledOrderConfirmsTheCancellation) {
  record_ = canceled();
  EXPECT_EQ(mail(MailKind::kRefund, "ref_1").subject, "Your order at Example Books is canceled");
  EXPECT_THAT(mail(MailKind::kRefund, "ref_1").text,
              HasSubstr("is canceled. We have refunded EUR\u00a043.46. The money"));
  record_.language = "de";
  EXPECT_THAT(mail(MailKind::kRefund, "ref_1").subject, HasSubstr("ist storniert"));
  EXPECT_THAT(mail(MailKind::kRefund, "ref_1").text,
              HasSubstr("ist storniert. Wir haben Ihnen 43,46\u00a0EUR erstattet. Das Geld"));
}

TEST_F(Documents, RefundWithoutMoneyHasNoAmountInItsMailAndIsNotOnTheReceipt) {
  record_ = canceled();
  record_.refunds[0].amount = {};
  EXPECT_THAT(mail(MailKind::kRefund, "ref_1").text, HasSubstr("is canceled.\n"));
  EXPECT_THAT(receipt_html(shop_, record_, "en"), Not(HasSubstr("Refunds")));
  EXPECT_TRUE(receipt_json(shop_, record_).at("refunds").as_array().empty());
  record_.language = "de";
  EXPECT_THAT(mail(MailKind::kRefund, "ref_1").text, HasSubstr("ist storniert.\n"));
}

TEST_F(Documents, ConfirmationContainsTheTermsAndTheWithdrawalInstructions) {
  const Mail confirmation = mail(MailKind::kConfirmation, "");
  for (const char* text : {"Text of the page terms", "Text of the page returns"}) {
    EXPECT_THAT(confirmation.text, HasSubstr(text));
    EXPECT_THAT(confirmation.html, HasSubstr(text));
  }
}

TEST_F(Documents, TermsInTheConfirmationHaveNoMarkdownAndAbsoluteLinks) {
  selling::Settings settings = *shop_.settings;
  settings.legal_pages["terms"] = {{"en", "", "## 1. Scope\n\n**All** [orders](returns)."}};
  shop_.settings = std::make_shared<const selling::Settings>(settings);
  EXPECT_THAT(mail(MailKind::kConfirmation).text,
              HasSubstr("\n1. Scope\n\nAll orders (https://shop.example/legal/returns)."));
  EXPECT_THAT(mail(MailKind::kConfirmation).html,
              HasSubstr("<h2>1. Scope</h2>\n<p><strong>All</strong> "
                        "<a href=\"https://shop.example/legal/returns\">"));
}

TEST_F(Documents, EveryDocumentDescribesTheCopyInItsReadersLanguage) {
  record_ = canceled();
  record_.shipments = example_record().shipments;
  fulfilment::Record to_pack = unshipped("ord_A");
  for (const auto& [language, description] :
       {std::pair{"en",
                  "A Study · Ann, Bo · Town, volume 2 · Kestrel · Edition: 3 · Hardcover · "
                  "German · ISBN 9780141439549 · Used, good · Stained. Signed."},
        {"de",
         "A Study · Ann, Bo · Town, Band 2 · Kestrel · Auflage: 3 · Gebunden · "
         "ISBN 9780141439549 · Gebraucht, gut · Stained. Signed."}}) {
    for (fulfilment::Record* record : {&record_, &to_pack}) {
      record->language = language;
      record->order.lines[0].condition = "good";
      record->order.lines[0].offer = {
          "A Study",       {"Ann", "Bo"},      "Town", "2", "Kestrel", "3", "hardcover", "de",
          "9780141439549", "Stained.\nSigned."};
    }
    std::vector<std::string> documents = {receipt_html(shop_, record_),
                                          pick_list_html(shop_, {{to_pack}}, language),
                                          packing_slips_html(shop_, {{to_pack}}, "")};
    for (const auto& [kind, detail] : kExampleMails) {
      if (kind >= MailKind::kWithdrawal) continue;  // These list no books for the buyer.
      documents.insert(documents.end(), {mail(kind, detail).text, mail(kind, detail).html});
    }
    for (const std::string& document : documents) EXPECT_THAT(document, HasSubstr(description));
  }
}

TEST_F(Documents, CorrectionOfTrackingNamesNeitherTheAddressNorFurtherParcels) {
  const std::string text = mail(MailKind::kShipment, "shp_1/7").text;
  EXPECT_THAT(text, HasSubstr("corrected the tracking details"));
  EXPECT_THAT(text, Not(HasSubstr("Göttingen")));
  EXPECT_THAT(text, Not(HasSubstr("separate parcel")));
}

TEST_F(Documents, MailAboutMissingEventIsNotFound) {
  record_.withdrawals.clear();
  for (const MailKind kind : {MailKind::kShipment, MailKind::kRefund, MailKind::kWithdrawal})
    EXPECT_TRUE(absl::IsNotFound(render_mail(shop_, kind, record_, "other").status()));
}

TEST_F(Documents, ShopWithoutUrlHasNoLinks) {
  shop_.url = "";
  EXPECT_THAT(mail(MailKind::kConfirmation).html, Not(HasSubstr("href")));
}

TEST_F(Documents, HostileTextIsEscapedInHtmlAndLiteralInText) {
  const std::string hostile = "\"'><script>&{{shop.name}}{{#a}}";
  for (orders::Line& line : record_.order.lines) line.title = line.offer.condition_note = hostile;
  record_.customer.name = record_.destination.name = record_.billing_address.line1 = hostile;
  record_.shipments[0].carrier = record_.shipments[0].tracking_number = hostile;
  record_.shipments[0].tracking_url = "javascript:alert(1)";
  record_.withdrawals[0].note = record_.language = hostile;
  shop_.name = hostile + "\r\nBcc: a@example.org\x01";
  std::vector<std::string> pages = {receipt_html(shop_, record_, hostile),
                                    pick_list_html(shop_, {{record_}}, hostile),
                                    packing_slips_html(shop_, {{record_}}, hostile)};
  for (const auto& [kind, detail] : kExampleMails) {
    const Mail rendered = mail(kind, detail);
    EXPECT_THAT(rendered.text, HasSubstr(hostile));
    EXPECT_THAT(rendered.subject, HasSubstr(hostile));
    EXPECT_EQ(rendered.subject.find_first_of("\r\n\x01"), std::string::npos);
    pages.push_back(rendered.html);
  }
  for (const std::string& page : pages) {
    EXPECT_THAT(page, AllOf(HasSubstr("&quot;&apos;&gt;&lt;script&gt;&amp;{{shop.name}}"),
                            Not(HasSubstr("<script")), Not(HasSubstr("javascript:"))));
  }
}

TEST_F(Documents, ReceiptShowsBothPartiesAndRefunds) {
  record_.refunds[0].status = fulfilment::RefundStatus::kFailed;
  EXPECT_THAT(receipt_html(shop_, record_, "de"),
              AllOf(HasSubstr("USt-IdNr. DE000000000"), HasSubstr("London SW1Y 4JH"),
                    HasSubstr("Emmy Noether"), HasSubstr("−13,41\u00a0EUR"),
                    HasSubstr("in Bearbeitung"), HasSubstr("30,05\u00a0EUR")));
  const json::Object receipt = receipt_json(shop_, record_);
  EXPECT_EQ(receipt.at("buyer").at("name"), "Ada Lovelace");
  EXPECT_EQ(receipt.at("totals").at("tax").at("minor"), 409);
  EXPECT_EQ(receipt.at("refunds").at(0).at("amount").at("minor"), 1341);
  EXPECT_EQ(receipt.at("refunds").at(0).at("paid"), false);
  EXPECT_THAT(json::write(receipt), Not(HasSubstr(record_.refunds[0].reason)));
}

TEST_F(Documents, ReceiptOfAnonymisedOrderHasNoBuyer) {
  record_ = {.order = record_.order, .anonymised = true};
  EXPECT_THAT(receipt_html(shop_, record_),
              AllOf(HasSubstr("EUR\u00a043.46"), Not(HasSubstr("Buyer"))));
  EXPECT_FALSE(receipt_json(shop_, record_).contains("buyer"));
}

TEST_F(Documents, PickListSumsWhatIsLeftAndNamesBlockedOrders) {
  Packing packing{{record_, unshipped("ord_A"), unshipped("ord_B"), unshipped("ord_C")}};
  packing.records[2].disputes = {{.id = "dp_1"}};
  packing.records[3].unmatched_refunds = {{"re_1", 100}};
  const std::string html = pick_list_html(shop_, packing, "");
  EXPECT_THAT(html, AllOf(HasSubstr("Orders: 2. Copies: 4."),
                          HasSubstr("<b>2</b></td>\n<td><bdi>Bird Calendar"),
                          HasSubstr("ord_B is left out"), HasSubstr("ord_C is left out")));
  EXPECT_LT(html.find("Bird Calendar"), html.find("Middlemarch"));
  const json::Array listed = packing_json(packing);
  EXPECT_EQ(listed.at(0).at("lines").as_array().size(), 1u);
  EXPECT_FALSE(listed.at(1).as_object().contains("blocked"));
  EXPECT_EQ(listed.at(2).at("blocked"), "dispute");
  EXPECT_EQ(listed.at(3).at("blocked"), "unmatched_refund");
}

TEST_F(Documents, PackingListBlocksWithdrawnAndFullyRefundedOrders) {
  Packing packing{{unshipped("ord_A"), unshipped("ord_B")}};
  packing.records[0].withdrawals = {{.open = true}};
  fulfilment::Record& refunded = packing.records[1];
  const int64_t total_minor = fulfilment::balance_of(refunded).refundable.gross_minor;
  const auto planned = fulfilment::plan_refund(refunded, {.amount_minor = total_minor});
  refunded.refunds = {std::get<fulfilment::RefundPlan>(planned).refund};
  const json::Array listed = packing_json(packing);
  EXPECT_EQ(listed.at(0).at("blocked"), "withdrawal");
  EXPECT_EQ(listed.at(1).at("blocked"), "refunded");
}

TEST_F(Documents, PackingSlipsUseEachBuyersLanguageAndHaveNoPricesOrPayer) {
  EXPECT_THAT(packing_slips_html(shop_, {{unshipped("ord_A", "de"), unshipped("ord_B", "en")}}, ""),
              AllOf(HasSubstr("<h1>Lieferschein"), HasSubstr("<h1>Packing slip"),
                    HasSubstr("Emmy Noether"), Not(HasSubstr("EUR")), Not(HasSubstr("Lovelace"))));
  EXPECT_THAT(packing_slips_html(shop_, {}, ""), HasSubstr("There is nothing to pack."));
}

TEST_F(Documents, ReceiptHasTheSellerOfItsDayAndTheShopsDate) {
  selling::Settings settings = *shop_.settings;
  record_.seller = selling::decode_seller(selling::encode_seller(settings.seller));
  const json::Object before = receipt_json(shop_, record_);
  EXPECT_EQ(before.at("seller"), seller_json(settings.seller));
  settings.seller = {.name = "Successor"};
  settings.time_zone = "Pacific/Pago_Pago";
  shop_.settings = std::make_shared<const selling::Settings>(settings);
  EXPECT_EQ(receipt_json(shop_, record_), before);
  EXPECT_THAT(receipt_html(shop_, record_),
              AllOf(HasSubstr("DE000000000"), Not(HasSubstr("Successor")),
                    HasSubstr("Paid on: 1 March 2026")));
  EXPECT_THAT(mail(MailKind::kWithdrawal, "1").text, HasSubstr("6 March 2026 at 23:00 (Pacific"));
}

TEST_F(Documents, OwnerIsNotToldToPayAFailedRefundOfADisputedPayment) {
  EXPECT_THAT(mail(MailKind::kOwner, "refund.failed/3").text, HasSubstr("You still owe"));
  for (const auto status : {fulfilment::DisputeStatus::kOpen, fulfilment::DisputeStatus::kLost}) {
    record_.disputes = {{"dp", status, "", 100}};
    EXPECT_THAT(mail(MailKind::kOwner, "refund.failed/3").text,
                AllOf(HasSubstr("Pay nothing"), Not(HasSubstr("You still owe"))));
  }
}

TEST_F(Documents, ReceiptDeductsALostDispute) {
  record_.disputes = {{"dp", fulfilment::DisputeStatus::kLost, "", 1000}};
  EXPECT_THAT(receipt_html(shop_, record_, "en"),
              AllOf(HasSubstr("Returned by your bank"), HasSubstr("20.05")));
}

TEST_F(Documents, OwnersMailLinksToTheConsoleAndHasNoDataOfTheBuyer) {
  const Mail notice = mail(MailKind::kOwner, "order.in_review/3");
  EXPECT_EQ(notice.subject, "Example Books: Order to review (JKMNPQRS)");
  for (const std::string& text : {notice.text, notice.html})
    EXPECT_THAT(text, AllOf(HasSubstr("four days"), HasSubstr("/console/orders/ord_"),
                            Not(HasSubstr("Lovelace"))));
}

}  // namespace
}  // namespace bookstore::documents
