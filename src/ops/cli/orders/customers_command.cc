#include <unistd.h>

#include <cstdio>
#include <iostream>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "cli/commands.h"
#include "cli/demo/shop_client.h"
#include "cli/orders/order_text.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

struct CustomerArguments {
  std::string email;  // "-" keeps the address out of the shell history and the process list
  bool yes = false;   // Without it, the erasure must be confirmed on a terminal.
  bool dry_run = false;
};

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
    json::Object shown = order.is_object() ? order.get_object() : json::Object();
    shown["operator"] = order;
    auto rows = order_rows(shown);
    const std::string source = text_at(order, "/fraud_record/label/source");
    if (!source.empty()) {
      boost::system::error_code missing;
      const json::Value* const fraud = order.find_pointer("/fraud_record/label/fraud", missing);
      const bool is_fraud = fraud != nullptr && *fraud == true;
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
  return field_number(orders, "/count");
}

// Returns the count and, one per line, the ids.
std::string list_of_orders(const json::Value& orders) {
  const int64_t count = count_of_orders(orders);
  const std::vector<std::string> ids = field_texts(orders, "/ids");
  std::string text = absl::StrCat(count, count == 1 ? " order:" : " orders:");
  for (const std::string& id : ids) text += "\n  " + id;
  const int64_t omitted = count - static_cast<int64_t>(ids.size());
  return omitted > 0 ? absl::StrCat(text, "\n  and ", omitted, " more") : text;
}

void print_erasure(Shop& shop, const json::Value& erasure, bool dry_run) {
  if (shop.as_json) {
    print_json(erasure);
  } else if (count_of_orders(erasure.at("orders")) == 0) {
    std::printf("%s; nothing to erase\n", kNoOrdersOfEmail);
  } else {
    std::printf("%s the personal data of %s\n", dry_run ? "would erase" : "erased",
                list_of_orders(erasure.at("orders")).c_str());
    if (count_of_orders(erasure.at("related_orders")) == 0) return;
    std::printf("not included, because the same browser used another e-mail address for %s\n",
                list_of_orders(erasure.at("related_orders")).c_str());
  }
}

bool erasure_is_confirmed(Shop& shop) {
  if (shop.as_json || ::isatty(STDIN_FILENO) == 0 || ::isatty(STDOUT_FILENO) == 0) return false;
  std::string input;
  std::cout << "Erase this customer? This cannot be undone. [y/N] " << std::flush;
  return std::getline(std::cin, input) && (input == "y" || input == "yes");
}

// Prints the stored data of all orders that were placed with `email`. Returns kExitNoSuchOrder if
// there is none.
Outcome customers_export(Shop& shop, const std::string& email) {
  json::Object request{{"email", read_email_argument(email)}};
  json::Array exported;
  for (;;) {
    BOOKSTORE_ASSIGN_OR_RETURN(const json::Value reply,
                               require_list(shop.post("/customers/export", request)));
    for (const json::Value& order : field_list(reply, "/items")) exported.push_back(order);
    const std::string next = text_at(reply, "/next_cursor");
    if (next.empty()) break;
    request["cursor"] = next;
  }
  if (shop.as_json) {
    print_json(json::Object{{"orders", exported}});
  } else {
    print_exported_orders(exported);
  }
  return exported.empty() ? exit_error(kExitNoSuchOrder, kNoOrdersOfEmail) : absl::OkStatus();
}

// Anonymises all orders that were placed with `email`. Succeeds if there is none.
Outcome customers_erase(Shop& shop, const CustomerArguments& erase) {
  const std::string address = read_email_argument(erase.email);
  // Without --yes, a dry run shows what is to be confirmed.
  for (bool dry_run = erase.dry_run || !erase.yes;; dry_run = false) {
    BOOKSTORE_ASSIGN_OR_RETURN(
        const json::Value reply,
        require_list(
            require_list(shop.post("/customers/erase", {{"email", address}, {"dry_run", dry_run}}),
                         "/orders/ids"),
            "/related_orders/ids"));
    print_erasure(shop, reply, dry_run);
    if (!dry_run || erase.dry_run || count_of_orders(reply.at("orders")) == 0) return kExitSuccess;
    if (!erasure_is_confirmed(shop))
      return exit_error(kExitFailure,
                        "nothing was erased; to erase, repeat the command with --yes");
  }
}

}  // namespace

void add_customers(CommandLine& line) {
  auto& arguments = line.make<CustomerArguments>();
  CLI::App* const customers = line.add("customers");
  CLI::App* const export_data =
      line.add(customers, "export", "Print the stored data of a customer's orders", kUsesApi,
               [&](Shop& shop) { return customers_export(shop, arguments.email); });
  CLI::App* const erase =
      line.add(customers, "erase", "Remove the personal data from a customer's orders", kUsesApi,
               [&](Shop& shop) { return customers_erase(shop, arguments); });
  for (CLI::App* const command : {export_data, erase}) {
    command
        ->add_option("email", arguments.email,
                     "e-mail address, or - to read it from standard input")
        ->required()
        ->type_name("ADDRESS");
  }
  export_data->footer("Use --json for a complete, machine-readable copy.");
  erase->add_flag("-y,--yes", arguments.yes, "erase without confirmation");
  erase->add_flag("--dry-run", arguments.dry_run, "only list the orders");
  erase->footer(
      "Removes names, addresses, card digits, notes and the purchase history. Amounts, books,\n"
      "dates and countries remain. The command changes nothing while an order is unfinished,\n"
      "unshipped or has an open refund, withdrawal or dispute. It is safe to repeat.\n"
      "Backups keep the data, so repeat the command after a restore.");
}

}  // namespace bookstore::cli
