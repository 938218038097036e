#include "cli/breakers_command.h"

#include <algorithm>
#include <cstdio>
#include <functional>
#include <set>

#include "cli/breaker_text.h"
#include "cli/complaint.h"
#include "http/message.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

// All are tried, also after one has failed; the exit code is that of the worst.
int at_each_orchestrator(const CtlOptions& options, const std::function<int(AdminClient&)>& work) {
  const base::SystemClock clock;
  const auto targets = find_admins(options.admin);
  if (!targets.ok()) return complain(targets.status());
  int exit_code = kCtlDone;
  for (const AdminTarget& target : *targets) {
    auto client = AdminClient::open(target, clock);
    if (!client.ok()) return complain(client.status());
    if (targets->size() > 1 && !options.as_json)
      std::printf("orchestrator %s\n", client->where().c_str());
    exit_code = std::max(exit_code, work(*client));
  }
  return exit_code;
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
  return at_each_orchestrator(
      options, [&](AdminClient& client) { return show_breakers(options, client, ""); });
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
  return at_each_orchestrator(options, [&](AdminClient& client) {
    const auto reply = client.post(path, said, "");
    if (!reply.ok()) return complain(reply.status());
    if (!reply->ok()) return complain_about(reply->body, reply->status);
    return show_breakers(options, client, breaker);
  });
}

}  // namespace bookstore::cli
