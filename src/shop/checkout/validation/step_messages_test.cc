#include "checkout/validation/step_messages.h"

#include <vector>

#include "gtest/gtest.h"
#include "json/json.h"
#include "rpc/call_context.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::checkout {
namespace {

using Kind = StepResult::Kind;

TEST(StepMessages, FailureIsLostIfStateIsMissingOrFailoverIsPossible) {
  const auto read = [](const absl::Status& status, bool has_other_instances) {
    return read_failure(status, has_other_instances).kind;
  };
  EXPECT_EQ(read(absl::FailedPreconditionError("unknown_order: never seen"), false), Kind::kLost);
  for (const absl::Status& status :
       {absl::UnavailableError("down"), absl::DeadlineExceededError("late"),
        absl::ResourceExhaustedError("full"), absl::InternalError("?"),
        absl::CancelledError("not by us")}) {
    EXPECT_EQ(read(status, false), Kind::kUnavailable) << status;
    EXPECT_EQ(read(status, true), Kind::kLost) << "another instance can take over";
  }
}

TEST(StepMessages, OpenBreakerErrorCarriesRetryAfter) {
  const absl::Status breaker_open = rpc::make_error(absl::StatusCode::kUnavailable, "circuit_open",
                                                    "breaker is open", true, 3'200);
  EXPECT_EQ(read_failure(breaker_open, false).retry_after_ms, 3'200);
  EXPECT_EQ(read_failure(absl::UnavailableError("down"), false).retry_after_ms, 0);
}

TEST(StepMessages, MapsEachFraudVerdictToStepResult) {
  const auto read = [](contracts::fraud::Verdict verdict) {
    contracts::fraud::OrderScore reply;
    reply.set_verdict(verdict);
    StepOutputs outputs;
    return read_score(reply, outputs);
  };
  EXPECT_EQ(read(contracts::fraud::VERDICT_APPROVE).kind, Kind::kPassed);
  EXPECT_EQ(read(contracts::fraud::VERDICT_REVIEW).kind, Kind::kReview);
  EXPECT_EQ(read(contracts::fraud::VERDICT_REJECT).kind, Kind::kRejected);
  EXPECT_EQ(read(contracts::fraud::VERDICT_REJECT).code, "order_declined");
  EXPECT_EQ(read(contracts::fraud::VERDICT_UNSPECIFIED).kind, Kind::kUnavailable)
      << "a response without a verdict is unusable";
}

TEST(StepMessages, DegradedFraudCountersAddPolicy) {
  contracts::fraud::OrderScore reply;
  reply.set_verdict(contracts::fraud::VERDICT_APPROVE);
  reply.set_counters_degraded(true);
  StepOutputs outputs;
  EXPECT_EQ(read_score(reply, outputs).policies,
            (std::vector<std::string>{"fraud_counters_unavailable"}));
}

TEST(StepMessages, DeclineCodeMapsToCardField) {
  struct Case {
    const char *decline_code, *pointer;
  };
  for (const Case& c : std::vector<Case>{{"incorrect_cvc", "/card/cvc"},
                                         {"expired_card", "/card/expiry_month"},
                                         {"invalid_expiry", "/card/expiry_month"},
                                         {"card_declined", "/card/number"},
                                         {"", "/card/number"}}) {
    contracts::payment::TokeniseReply reply;
    reply.set_decline_code(c.decline_code);
    StepOutputs outputs;
    const StepResult result = read_tokenise(reply, outputs);
    EXPECT_EQ(result.kind, Kind::kRejected);
    ASSERT_EQ(result.errors.size(), 1u);
    EXPECT_EQ(result.errors[0].pointer, c.pointer) << c.decline_code;
    EXPECT_TRUE(outputs.card_token.empty());
  }
}

TEST(StepMessages, StolenCardIsReportedAsPlainDecline) {
  contracts::payment::TokeniseReply reply;
  reply.set_decline_code("stolen_card");
  StepOutputs outputs;
  EXPECT_EQ(read_tokenise(reply, outputs).errors.at(0).code, "card_declined");
}

TEST(StepMessages, SuggestionsAreConvertedToJson) {
  contracts::suggestions::SuggestReply reply;
  auto* book = reply.add_suggestions();
  book->set_book_id("emma");
  book->set_title("\"Emma\"");
  book->add_authors("Jane Austen");
  StepOutputs outputs;
  EXPECT_EQ(read_suggest(reply, outputs).kind, Kind::kPassed);
  const auto parsed = json::parse(outputs.suggestions_json);
  ASSERT_OK(parsed);
  EXPECT_EQ(parsed->as_array().at(0).at("title").as_string(), "\"Emma\"");
}

TEST(StepMessages, ShippingAddressIsSentToCheckers) {
  CheckoutRequest request;
  const std::vector<orders::Line> lines;
  const money::Money total;
  const StepInput input{request, lines, total, "ord_1"};
  EXPECT_FALSE(verification_init(input, 0).has_shipping_address());
  EXPECT_FALSE(fraud_init(input, 0, "card", "intent", "").has_shipping_address());
  request.shipping_address = {"Rosa Lind", {"Rua do Mar 3", "", "Faro", "", "8000-100", "PT"}};
  EXPECT_EQ(verification_init(input, 0).shipping_address().postal_code(), "8000-100");
  EXPECT_EQ(fraud_init(input, 0, "card", "intent", "").shipping_address().country(), "PT");
  EXPECT_EQ(fraud_init(input, 0, "card", "intent", "").recipient_name(), "Rosa Lind");
}

TEST(StepMessages, OnlyCheckCardAndTokeniseCarryCardNumber) {
  CheckoutRequest request;
  request.customer = {"Ada", "ada@example.org"};
  request.card = {"4242424242424242", 12, 2031, "739", "Ada"};
  const std::vector<orders::Line> lines = {{"dune", "Dune", 2, 1'299}};
  const money::Money total{"EUR", 2'598};
  const StepInput input{request, lines, total, "ord_1", 1, 1'000};
  StepOutputs outputs;
  outputs.card_token = "tok";
  const auto holds = [](const google::protobuf::MessageLite& message, const std::string& secret) {
    return message.SerializeAsString().find(secret) != std::string::npos;
  };
  for (const std::string& secret : {request.card.number, request.card.cvc}) {
    EXPECT_FALSE(holds(verification_init(input, 0), secret));
    EXPECT_FALSE(holds(suggestions_init(input, 0), secret));
    EXPECT_FALSE(holds(fraud_init(input, 0, "hmac", "intent", "203.0.113.9"), secret));
    EXPECT_FALSE(holds(submit_request({.order_id = input.order_id,
                                       .lines = input.lines,
                                       .total = input.total,
                                       .card_token = outputs.card_token,
                                       .shipping_class = request.shipping_class,
                                       .clock = "clock",
                                       .accept_before_ms = 1'000}),
                       secret));
    EXPECT_TRUE(holds(tokenise(input, 0), secret));
  }
  EXPECT_TRUE(holds(check_card(input, 0), request.card.number));
  EXPECT_FALSE(holds(check_card(input, 0), request.card.cvc)) << "only its length is sent";
}

TEST(StepMessages, InitReplyWithoutResultIsUnusable) {
  StepOutputs outputs;
  EXPECT_EQ(read_init(contracts::verification::InitReply(), outputs).kind, Kind::kUnavailable);
  EXPECT_EQ(read_init(contracts::fraud::InitReply(), outputs).kind, Kind::kUnavailable);
}

TEST(InitReplies, ReplyWithCheckCarriesItsResult) {
  StepOutputs outputs;
  contracts::fraud::InitReply scored;
  scored.mutable_score()->set_verdict(contracts::fraud::VERDICT_REJECT);
  EXPECT_EQ(read_init(scored, outputs).code, "order_declined");
  EXPECT_EQ(outputs.fraud_verdict, "reject");
  contracts::verification::InitReply reply;
  reply.mutable_billing();
  EXPECT_EQ(read_init(reply, outputs).kind, Kind::kPassed);
  reply.mutable_billing()->add_errors();
  EXPECT_EQ(read_init(reply, outputs).code, "billing_invalid");
}

}  // namespace
}  // namespace bookstore::checkout
