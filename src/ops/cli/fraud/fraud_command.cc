#include <cstdio>
#include <functional>
#include <iostream>

#include "absl/strings/str_cat.h"
#include "base/file.h"
#include "base/status.h"
#include "cli/commands.h"
#include "cli/orders/order_text.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

constexpr size_t kLabelFileBytesMax = 4 << 20;  // The admin API's limit.

// The parsed arguments, shared by the subcommand callbacks.
struct FraudAdminArguments {
  std::string order_id, label, source, known_at, subject, target, note, cursor;
  std::filesystem::path file;
  bool dry_run = false;
  int days = 90, limit = 50;
  int64_t entry_id = 0;
};
using FraudAdminAction = std::function<Outcome(const FraudAdminArguments&, Shop&)>;

// Prints `page` as a table with the rows that `to_row` returns.
void print_fraud_page(const json::Value& page, const std::string& command,
                      const std::vector<std::string>& header,
                      std::vector<terminal::Cell> (*to_row)(const json::Value&)) {
  std::vector<std::vector<terminal::Cell>> rows;
  for (const json::Value& item : field_list(page, "/items")) rows.push_back(to_row(item));
  terminal::Console console(stdout);
  if (!rows.empty()) console.table(header, rows);
  if (const std::string next = field_text(page, "/next_cursor"); !next.empty())
    console.line("next page: bookstore fraud " + command + " --cursor " + next);
}

std::string fraud_page_query(const FraudAdminArguments& arguments) {
  return absl::StrCat("?limit=", arguments.limit, arguments.cursor.empty() ? "" : "&cursor=",
                      http::percent_encode(arguments.cursor));
}

// --- Labels ---

std::vector<terminal::Cell> label_row(const json::Value& label) {
  const std::string name = field_text(label, "/label");
  return {{field_text(label, "/order_id")},
          {name, name == "fraud" ? terminal::Colour::kRed : terminal::Colour::kPlain},
          {field_text(label, "/source")},
          {field_time(label, "/known_at")},
          field_or_damage(label, "/recorded_by")};
}

Outcome list_fraud_labels(const FraudAdminArguments& arguments, Shop& shop) {
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value page,
                             require_list(shop.get("/fraud/labels" + fraud_page_query(arguments))));
  if (shop.as_json) return print_json(page);
  std::printf("labelled orders: %s fraud, %s genuine\n", field_text(page, "/fraud").c_str(),
              field_text(page, "/genuine").c_str());
  print_fraud_page(page, "labels", {"order", "label", "source", "known since", "recorded by"},
                   label_row);
  return kExitSuccess;
}

Outcome set_fraud_label(const FraudAdminArguments& arguments, Shop& shop) {
  json::Object body{{"label", arguments.label}, {"source", arguments.source}};
  if (!arguments.known_at.empty()) body["known_at"] = arguments.known_at;
  BOOKSTORE_ASSIGN_OR_RETURN(
      const json::Value report,
      shop.post("/orders/" + http::percent_encode(arguments.order_id) + "/label", body));
  if (shop.as_json) return print_json(report);
  std::printf("%s is labelled %s (%s)%s\n", arguments.order_id.c_str(), arguments.label.c_str(),
              arguments.source.c_str(),
              field_text(report, "/replaced") == "0" ? "" : ", which replaces its previous label");
  return kExitSuccess;
}

Outcome withdraw_fraud_label(const FraudAdminArguments& arguments, Shop& shop) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const json::Value label,
      shop.remove("/orders/" + http::percent_encode(arguments.order_id) + "/label"));
  if (shop.as_json) return print_json(label);
  std::printf("withdrew the label %s (%s) from %s\n", field_text(label, "/label").c_str(),
              field_text(label, "/source").c_str(), field_text(label, "/order_id").c_str());
  return kExitSuccess;
}

Outcome import_fraud_labels(const FraudAdminArguments& arguments, Shop& shop) {
  BOOKSTORE_ASSIGN_OR_RETURN(AdminClient* const client, shop.admin());
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string contents,
                             base::read_file(arguments.file, kLabelFileBytesMax));
  const auto response = client->upload(
      absl::StrCat("/fraud/labels/import?dry_run=", arguments.dry_run ? "true" : "false"),
      "text/csv", contents);
  if (response.ok() && response->status == 422) {
    return exit_error(kExitFailure,
                      absl::StrCat("no label was imported from ", arguments.file.string(), ": ",
                                   field_text(response->body, "/detail")));
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value report, body_of(response));
  if (shop.as_json) return print_json(report);
  std::printf("%s: %s added, %s replaced, %s unchanged\n",
              arguments.dry_run ? "dry run, nothing stored" : "imported",
              field_text(report, "/added").c_str(), field_text(report, "/replaced").c_str(),
              field_text(report, "/unchanged").c_str());
  if (const std::string unscored = field_text(report, "/without_assessment"); unscored != "0")
    std::printf("orders without stored features, which training skips: %s\n", unscored.c_str());
  return kExitSuccess;
}

// --- Lists ---

std::vector<terminal::Cell> list_entry_row(const json::Value& entry) {
  const bool obsolete = field_text(entry, "/key_replaced") == "true";
  return {{field_text(entry, "/id")},
          {field_text(entry, "/list")},
          {field_text(entry, "/subject")},
          {field_text(entry, "/order_id")},
          {obsolete ? "no effect: key replaced" : field_time(entry, "/expires_at")},
          {field_text(entry, "/created_by")},
          field_or_damage(entry, "/note")};
}

Outcome list_fraud_entries(const FraudAdminArguments& arguments, Shop& shop) {
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value page,
                             require_list(shop.get("/fraud/lists" + fraud_page_query(arguments))));
  if (shop.as_json) return print_json(page);
  if (field_list(page, "/items").empty()) std::puts("no list entries");
  print_fraud_page(page, "lists",
                   {"entry", "list", "subject", "from order", "expires", "added by", "note"},
                   list_entry_row);
  return kExitSuccess;
}

Outcome add_fraud_entry(const std::string& list, const FraudAdminArguments& arguments, Shop& shop) {
  std::string target = arguments.target;
  if (target == "-") std::getline(std::cin, target);
  const bool is_order = target.starts_with("ord_") && target.find('@') == std::string::npos;
  const json::Object body{{is_order ? "order_id" : "value", target},
                          {"days", arguments.days},
                          {"note", arguments.note}};
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value entry,
                             shop.post("/fraud/lists/" + list + "/" + arguments.subject, body));
  if (shop.as_json) return print_json(entry);
  std::printf("entry %s: the %s is on the %s list until %s\n", field_text(entry, "/id").c_str(),
              field_text(entry, "/subject").c_str(), field_text(entry, "/list").c_str(),
              field_time(entry, "/expires_at").c_str());
  return kExitSuccess;
}

Outcome remove_fraud_entry(const FraudAdminArguments& arguments, Shop& shop) {
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value entry,
                             shop.remove(absl::StrCat("/fraud/lists/", arguments.entry_id)));
  if (shop.as_json) return print_json(entry);
  std::printf("removed entry %s from the %s list\n", field_text(entry, "/id").c_str(),
              field_text(entry, "/list").c_str());
  return kExitSuccess;
}

// --- Command line ---

CLI::App* add_fraud_action(CommandLine& line, CLI::App* parent, FraudAdminArguments& arguments,
                           const std::string& name, const std::string& description,
                           FraudAdminAction action) {
  return line.add(parent, name, description, kUsesApi,
                  std::bind_front(std::move(action), std::cref(arguments)));
}

// Adds a command that prints a page, with the subcommand `list` that does the same.
CLI::App* add_fraud_listing(CommandLine& line, CLI::App* fraud, FraudAdminArguments& arguments,
                            const std::string& name, const std::string& description,
                            const FraudAdminAction& action) {
  CLI::App* const parent = add_fraud_action(line, fraud, arguments, name, description, action);
  CLI::App* const list = add_fraud_action(line, parent, arguments, "list",
                                          "List them, newest first (default)", action);
  for (CLI::App* const command : {parent, list}) {
    command->add_option("-n,--limit", arguments.limit, "maximum rows per page")
        ->capture_default_str()
        ->check(CLI::Range(1, 1'000));
    command->add_option("--cursor", arguments.cursor, "continue after the previous page")
        ->type_name("TEXT");
  }
  return parent;
}

void add_label_import(CommandLine& line, CLI::App* labels, FraudAdminArguments& arguments) {
  CLI::App* const import = add_fraud_action(line, labels, arguments, "import",
                                            "Import labels from a CSV file", import_fraud_labels);
  import->add_option("file", arguments.file, "CSV file")->required()->type_name("FILE");
  import->add_flag("--dry-run", arguments.dry_run, "check the file without storing anything");
  import->footer(
      "The file has a header line and at most 5,000 labels. If a line is invalid, nothing is\n"
      "stored. The column known_at is optional, and further columns are ignored:\n\n"
      "  order_id,label,source,known_at\n"
      "  ord_01J0000000000000000000000A,fraud,chargeback,2026-03-14");
}

void add_label_commands(CommandLine& line, CLI::App* fraud, FraudAdminArguments& arguments) {
  CLI::App* const labels =
      add_fraud_listing(line, fraud, arguments, "labels",
                        "List and record the orders that were fraud or genuine", list_fraud_labels);
  CLI::App* const set = add_fraud_action(line, labels, arguments, "set",
                                         "Label an order, replacing its label", set_fraud_label);
  CLI::App* const withdraw = add_fraud_action(line, labels, arguments, "withdraw",
                                              "Delete an order's label", withdraw_fraud_label);
  for (CLI::App* const command : {set, withdraw}) {
    command->add_option("id", arguments.order_id, "order id (ord_…)")
        ->required()
        ->type_name("ORDER");
  }
  set->add_option("label", arguments.label, "the confirmed outcome")
      ->required()
      ->check(CLI::IsMember({"fraud", "genuine"}));
  set->add_option("--source", arguments.source, "how the outcome became known")
      ->required()
      ->check(CLI::IsMember({"chargeback", "refund", "review"}));
  set->add_option("--known-at", arguments.known_at,
                  "when it became known: a date in UTC or an RFC 3339 time (default: now)")
      ->type_name("TIME");
  set->footer(
      "Example:\n"
      "  bookstore fraud labels set ORDER fraud --source chargeback --known-at 2026-03-14");
  add_label_import(line, labels, arguments);
}

void add_entry_command(CommandLine& line, CLI::App* fraud, FraudAdminArguments& arguments,
                       const std::string& list, const std::string& description,
                       const std::string& target_description, const std::string& footer) {
  CLI::App* const command = add_fraud_action(line, fraud, arguments, list, description,
                                             std::bind_front(add_fraud_entry, list));
  command->add_option("subject", arguments.subject, "what to put on the list")
      ->required()
      ->check(CLI::IsMember({"card", "email", "address", "recipient", "network"}));
  command->add_option("target", arguments.target, target_description)->required();
  command->add_option("--days", arguments.days, "days until the entry expires")
      ->capture_default_str()
      ->check(CLI::Range(1, 365));
  command->add_option("--note", arguments.note, "reason for the entry, without personal data");
  command->footer(footer);
}

void add_list_commands(CommandLine& line, CLI::App* fraud, FraudAdminArguments& arguments) {
  add_entry_command(
      line, fraud, arguments, "block",
      "Reject the orders of a card, e-mail address or other subject",
      "id of an order with that subject, an e-mail address, an IP address, or - to read one from "
      "standard input",
      "A network is the IPv4 /24 or IPv6 /48 of the address, which many shoppers may share.\n\n"
      "Examples:\n"
      "  bookstore fraud block card ORDER --days 180 --note chargeback\n"
      "  bookstore fraud block network 203.0.113.7 --days 2");
  add_entry_command(
      line, fraud, arguments, "allow",
      "Trust the card, e-mail address or other subject of an order",
      "id of an order with that subject",
      "Orders with an allowed card are approved, as are those with an allowed e-mail address and\n"
      "a card that has already paid for that address. For other subjects, which anyone can\n"
      "enter, only the subject's history is ignored. The block list takes precedence.\n\n"
      "Example:\n"
      "  bookstore fraud allow card ORDER --days 365 --note 'school library'");
  CLI::App* const lists =
      add_fraud_listing(line, fraud, arguments, "lists",
                        "List and remove block and allow list entries", list_fraud_entries);
  add_fraud_action(line, lists, arguments, "remove", "Remove an entry", remove_fraud_entry)
      ->add_option("entry", arguments.entry_id, "entry number from 'fraud lists'")
      ->required();
}

}  // namespace

void add_fraud(CommandLine& line) {
  auto& arguments = line.make<FraudAdminArguments>();
  CLI::App* const fraud = line.add("fraud");
  add_label_commands(line, fraud, arguments);
  add_list_commands(line, fraud, arguments);
  add_fraud_backtest(line, fraud);
  add_fraud_model_commands(line, fraud);
  // Set last, because a subcommand inherits the footer that its parent has when it is added.
  fraud->footer(
      "Rules determine verdicts until a model is promoted. Record labels, 'train' a model, let it\n"
      "run in shadow mode, compare it with 'backtest', then 'promote' it. See docs/fraud.md.");
}

}  // namespace bookstore::cli
