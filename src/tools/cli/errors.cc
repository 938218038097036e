#include "cli/errors.h"

#include <cstdio>

#include "base/status.h"
#include "cli/demo/shop_client.h"
#include "cli/orders/order_text.h"
#include "cli/orders/orders_command.h"

namespace bookstore::cli {
namespace {

// What a person can do about a problem.
std::string advice(const std::string& code) {
  if (code == "token_wrong" || code == "token_missing")
    return "; --token-file names the token of this platform";
  if (code == "no_such_order")
    return "; 'bookstorectl orders find' takes a name, an e-mail address or the end of a number";
  if (code == "not_in_review") return "; 'bookstorectl orders show' says what became of it";
  if (code == "revision_mismatch") return "; look at it again and decide then";
  if (code == "outcome_unknown") return "; 'bookstorectl orders show' says whether it was done";
  if (code == "no_such_route")
    return "; the orchestrator was started without an operators' token (--admin-token-file)";
  return "";
}

}  // namespace

int complain(const std::string& sentence, int exit_code) {
  std::fprintf(stderr, "bookstorectl: %s\n", sentence.c_str());
  return exit_code;
}

int complain(const absl::Status& status) {
  const bool usage = absl::IsInvalidArgument(status);
  return complain(base::str(status.message()), usage ? kCtlUsage : kCtlUnreachable);
}

int complain_about(const json::Value& problem, int status) {
  const std::string code = text_at(problem, "/code");
  const int exit_code = code == "no_such_order"          ? kCtlNoSuchOrder
                        : status >= 500 || status == 429 ? kCtlUnreachable
                                                         : kCtlRefused;
  return complain(problem_sentence(problem) + advice(code), exit_code);
}

}  // namespace bookstore::cli
