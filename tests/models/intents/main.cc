// Command that model-checks the rules A1 to A10, or verifies that each mutant is detected.
#include "tests/models/intents/model.h"
#include "tests/models/model_command.h"

namespace bookstore::models::intents {
namespace {

std::vector<Scope> scopes() {
  return {
      {.name = "one",
       .calls = 1,
       .server_errors = true,
       .forgotten_keys = true,
       .stale_reads = true,
       .dashboard = true},
      {.name = "two", .calls = 2, .server_errors = true, .forgotten_keys = true},
      {.name = "three", .calls = 3},
      {.name = "two-all",
       .calls = 2,
       .server_errors = true,
       .forgotten_keys = true,
       .stale_reads = true,
       .dashboard = true},
  };
}

struct MutantCase {
  Mutant mutant;
  std::string_view name;
  std::string_view violation;
  std::string_view scope = "one";
};

std::vector<MutantCase> mutants() {
  using enum Mutant;
  return {
      {kConfirmInCreate, "A1 the creation also confirms", kHoldUnknown},
      {kConfirmUnstoredIntent, "A1 an intent is confirmed whose id was not stored", kHoldUnknown,
       "two"},
      {kOneKeyForAllTries, "A2 captures and cancellations reuse their key", kLivenessViolation},
      {kTimeoutCountsAsCaptured, "A2 a capture that times out counts as done", kCompletedUnpaid},
      {kCardNotCompared, "A3 the card of a hold is not compared", kOtherCardCharged},
      {kDeclineRefusesRow, "A4 a decline ends the payment", kHoldLeftOpen},
      {kNoSweeper, "A5 there is no sweeper", kLivenessViolation},
      {kSweepByAge, "A6 the sweeper aborts old payments", kProtocolViolation},
      {kTimeoutCountsAsCanceled, "A7 a cancellation that times out counts as done", kHoldLeftOpen},
      {kDeclinedCaptureNotCanceled, "A7 a declined capture needs no cancellation", kHoldLeftOpen},
      {kRejectedWithoutLeader, "A8 an order is rejected for lack of a leader",
       kChargedWithoutOrder},
      {kKeyFreedWhileAwaiting, "A9 another request takes the key of a waiting order",
       kChargedTwice},
      {kNoPolling, "A10 only a webhook repeats Authorise", kLivenessViolation},
      {kNoLedgerEntry, "M1 the provider is called before anything is stored", kHoldUnknown},
      {kNewIntentAfterTimeout, "M2 a retry authorises with new keys", kHoldUnknown},
      {kOnlyHoldsCanceled, "M3 an abort cancels only a recorded hold", kHoldLeftOpen},
  };
}

}  // namespace
}  // namespace bookstore::models::intents

int main(int argc, char** argv) {
  using namespace bookstore::models::intents;
  return bookstore::models::ModelCommand<Model, Scope, MutantCase>{
      "payment_models", "a payment with an intent (docs/protocol.md A1 to A10)", scopes(),
      mutants()}
      .run(argc, argv);
}
