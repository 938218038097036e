#pragma once

#include <string>

#include "cli/admin_client.h"

namespace bookstore::cli {

// Exit codes of bookstorectl. The `orders` commands declared below return them.
enum CtlExit : int {
  kCtlSuccess = 0,
  kCtlRejected = 1,     // the platform rejected the request
  kCtlUsage = 2,        // invalid command line
  kCtlUnreachable = 3,  // unreachable or temporarily unavailable; retry later
  kCtlNoSuchOrder = 4,
  kCtlIncomplete = 5,  // `cluster why` found no problem, but could not run every check
};

// Options shared by the commands that use the admin API.
struct CtlOptions {
  AdminOptions admin;
  bool as_json = false;
  std::string operator_name;  // recorded with an action; if empty, the server uses the token's name
};

// Lists one page of at most `limit` orders in `state`, continuing after the order `cursor` unless
// it is empty. An empty `state` lists a page each of the two states that wait for an operator:
// needs_attention (cannot proceed automatically) and in_review (held for manual review). "all"
// selects every order, newest first.
int orders_list(const CtlOptions& options, const std::string& state, int limit,
                const std::string& cursor);
// Lists the newest `limit` orders that match part of a customer's name, a full e-mail address or an
// id suffix. Returns kCtlNoSuchOrder if there is none.
int orders_find(const CtlOptions& options, const std::string& query, int limit);
// Prints the order with its fraud assessment and label, if fraud detection is available.
int orders_show(const CtlOptions& options, const std::string& id);
// Prints the order's events on all hosts. `format` is "diagram" for a space-time diagram, or "json"
// or "shiviz" (the log format of the ShiViz visualiser) for the unmodified response.
int orders_timeline(const CtlOptions& options, const std::string& id, const std::string& format);
// Performs `action`: "retry" resumes an order that needs attention, and "abort" ends an order and
// releases its stock and payment authorisation. "resolve" ends a payment with a wrong capture.
// `reason` is recorded with the action.
int orders_act(const CtlOptions& options, const std::string& action, const std::string& id,
               const std::string& reason);
// Approves or declines an order in review. Reads it first and sends its ETag, so a concurrent
// change fails the request. With `is_fraud`, a declined order is labelled as fraud.
int orders_review(const CtlOptions& options, const std::string& id, bool approve, bool is_fraud,
                  const std::string& reason);

}  // namespace bookstore::cli
