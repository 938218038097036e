#include "cli/breakers_command.h"

#include <algorithm>
#include <cstdio>
#include <set>

#include "base/status.h"
#include "cli/breaker_text.h"
#include "cli/complaint.h"
#include "http/message.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

absl::StatusOr<std::vector<AdminClient>> open_orchestrators(const CtlOptions& options) {
  static const base::SystemClock clock;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto targets, find_admins(options.admin));
  std::vector<AdminClient> clients;
  for (const AdminTarget& target : targets) {
    BOOKSTORE_ASSIGN_OR_RETURN(AdminClient client, AdminClient::open(target, clock));
    clients.push_back(std::move(client));
  }
  return clients;
}

void print_breakers(const json::Array& breakers) {
  terminal::Console console(stdout);
  std::vector<std::vector<terminal::Cell>> rows;
  std::set<std::string> remarks;
  for (const json::Value& breaker : breakers) {
    rows.push_back(breaker_row(breaker));
    remarks.insert(breaker_remark(breaker));
  }
  remarks.erase("");
  console.table(breaker_header(), rows);
  for (const std::string& remark : remarks) console.line(remark);
}

// `only`: the breaker of that name; empty: all.
int show_breakers(const CtlOptions& options, AdminClient& client, const std::string& only) {
  const auto reply = client.get("/breakers");
  if (!reply.ok()) return complain(reply.status());
  if (!reply->ok()) return complain_about(reply->body, reply->status);
  json::Array breakers;
  for (const json::Value& breaker : reply->body.at("items").as_array()) {
    if (only.empty() || breaker_name(breaker) == only) breakers.push_back(breaker);
  }
  if (options.as_json) {
    std::puts(
        json::write(json::Object{{"orchestrator", client.where()}, {"items", breakers}}).c_str());
  } else if (breakers.empty()) {
    std::printf("%s has had no call yet, and judges by itself\n", only.c_str());
  } else {
    print_breakers(breakers);
  }
  return kCtlDone;
}

}  // namespace

int breakers_list(const CtlOptions& options) {
  auto clients = open_orchestrators(options);
  if (!clients.ok()) return complain(clients.status());
  int exit_code = kCtlDone;
  for (AdminClient& client : *clients) {
    if (clients->size() > 1 && !options.as_json)
      std::printf("orchestrator %s\n", client.where().c_str());
    exit_code = std::max(exit_code, show_breakers(options, client, ""));
  }
  return exit_code;
}

int breakers_set(const CtlOptions& options, const std::string& breaker, const std::string& mode,
                 const std::string& reason) {
  const size_t slash = breaker.find('/');
  if (slash == std::string::npos || slash == 0 || slash + 1 == breaker.size())
    return complain(
        "a breaker is named SERVICE/WORK, such as fraud/checkout; 'bookstorectl breakers' lists "
        "them",
        kCtlUsage);
  const std::string path = "/breakers/" + http::percent_encode(breaker.substr(0, slash)) + "/" +
                           http::percent_encode(breaker.substr(slash + 1)) + "/" + mode;
  json::Object said{{"by", options.by}};
  if (!reason.empty()) said["reason"] = reason;
  auto client = connect(options.admin);  // any one tells all
  if (!client.ok()) return complain(client.status());
  const auto reply = client->post(path, said, "");
  if (!reply.ok()) return complain(reply.status());
  if (!reply->ok()) return complain_about(reply->body, reply->status);
  const int shown = show_breakers(options, *client, breaker);
  if (reply->status != 202) return shown;
  return complain(
      breaker +
          ": stored, and not yet in force: no executor that leads has confirmed it. "
          "Say it again to wait once more; './bookstore cluster why' says what they lack",
      kCtlUnreachable);
}

}  // namespace bookstore::cli
