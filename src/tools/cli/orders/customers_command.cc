#include "cli/orders/customers_command.h"

#include <unistd.h>

#include <cstdio>
#include <iostream>

#include "absl/strings/str_cat.h"
#include "cli/demo/shop_client.h"
#include "cli/errors.h"
#include "cli/orders/order_text.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

constexpr char kNoOrdersOfEmail[] = "no order has this e-mail address";

std::string read_email_argument(const std::string& argument) {
  if (argument != "-") return argument;
  std::string email;
  std::getline(std::cin, email);
  return email;
}

void print_exported_orders(const json::Array& exported) {
  terminal::Console console(stdout);
  for (const json::Value& order : exported) {
    // order_rows() reads the customer's details from the "operator" object.
    json::Object shown = order.as_object();
    shown["operator"] = order;
    auto rows = order_rows(shown);
    const std::string source = text_at(order, "/fraud_record/label/source");
    if (!source.empty()) {
      const bool is_fraud = order.at_pointer("/fraud_record/label/fraud") == true;
      rows.push_back({{"fraud label", terminal::Colour::kDim},
                      {(is_fraud ? "fraud (" : "genuine (") + source + ")"}});
    }
    console.table({"field", "value"}, rows);
    console.line("");
    console.table(order_lines_header(), order_lines(order));
    console.line("");
  }
  if (!exported.empty())
    console.line(
        "--json also includes shipments, refunds, and the stored fraud features and scores");
}

int64_t count_of_orders(const json::Value& orders) {
  return orders.at("count").as_int64();
}

// Returns the count and, one per line, the ids.
std::string list_of_orders(const json::Value& orders) {
  const int64_t count = count_of_orders(orders);
  const json::Array& ids = orders.at("ids").as_array();
  std::string text = absl::StrCat(count, count == 1 ? " order:" : " orders:");
  for (const json::Value& id : ids) text += "\n  " + std::string(id.as_string());
  const int64_t omitted = count - static_cast<int64_t>(ids.size());
  return omitted > 0 ? absl::StrCat(text, "\n  and ", omitted, " more") : text;
}

void print_erasure(const CtlOptions& options, const json::Value& erasure) {
  if (options.as_json) {
    std::puts(json::write(erasure).c_str());
  } else if (count_of_orders(erasure.at("orders")) == 0) {
    std::printf("%s; nothing to erase\n", kNoOrdersOfEmail);
  } else {
    std::printf("%s the personal data of %s\n",
                erasure.at("dry_run").as_bool() ? "would erase" : "erased",
                list_of_orders(erasure.at("orders")).c_str());
    if (count_of_orders(erasure.at("related_orders")) == 0) return;
    std::printf("not included, because the same browser used another e-mail address for %s\n",
                list_of_orders(erasure.at("related_orders")).c_str());
  }
}

bool erasure_is_confirmed(const CtlOptions& options) {
  if (options.as_json || ::isatty(STDIN_FILENO) == 0 || ::isatty(STDOUT_FILENO) == 0) return false;
  std::string input;
  std::cout << "Erase this customer? This cannot be undone. [y/N] " << std::flush;
  return std::getline(std::cin, input) && (input == "y" || input == "yes");
}

}  // namespace

int customers_export(const CtlOptions& options, const std::string& email) {
  auto client = connect(options.admin);
  if (!client.ok()) return report_error(client.status());
  json::Object request{{"email", read_email_argument(email)}};
  json::Array exported;
  for (;;) {
    const auto reply = client->post("/customers/export", request, "");
    if (!reply.ok()) return report_error(reply.status());
    if (!reply->ok()) return report_problem(reply->body, reply->status);
    for (const json::Value& order : reply->body.at("orders").as_array()) exported.push_back(order);
    const std::string next = text_at(reply->body, "/next_cursor");
    if (next.empty()) break;
    request["cursor"] = next;
  }
  if (options.as_json) {
    std::puts(json::write(json::Object{{"orders", exported}}).c_str());
  } else {
    print_exported_orders(exported);
  }
  return exported.empty() ? report_error(kNoOrdersOfEmail, kCtlNoSuchOrder) : kCtlSuccess;
}

int customers_erase(const CtlOptions& options, const std::string& email, EraseOptions erase) {
  auto client = connect(options.admin);
  if (!client.ok()) return report_error(client.status());
  const std::string address = read_email_argument(email);
  // Without --yes, a dry run shows what is to be confirmed.
  for (bool dry_run = erase.dry_run || !erase.yes;; dry_run = false) {
    const auto reply =
        client->post("/customers/erase", {{"email", address}, {"dry_run", dry_run}}, "");
    if (!reply.ok()) return report_error(reply.status());
    if (!reply->ok()) return report_problem(reply->body, reply->status);
    print_erasure(options, reply->body);
    if (!dry_run || erase.dry_run || count_of_orders(reply->body.at("orders")) == 0)
      return kCtlSuccess;
    if (!erasure_is_confirmed(options))
      return report_error("nothing was erased; to erase, repeat the command with --yes",
                          kCtlRejected);
  }
}

}  // namespace bookstore::cli
