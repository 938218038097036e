#include "cli/demo/demo.h"

#include <algorithm>
#include <chrono>
#include <thread>

#include "base/status.h"
#include "cli/audit/causality_check.h"
#include "cli/commands.h"
#include "ids/ids.h"
#include "json/json.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

struct DemoOptions {
  bool check_causality = false;
  bool smoke = false;  // only call buy_one_book(), for up to `wait_ms`
  base::DurationMs wait_ms = 60'000;
  bool payments = false;  // run payment_steps() with this address, and then a local audit
  std::string country = "DE", postal_code = "10115", region = {};
};

constexpr base::DurationMs kOrderTimeoutMs = 30'000;
constexpr std::chrono::milliseconds kRefundPollInterval(50);

std::string signed_number(int64_t number) {
  return (number >= 0 ? "+" : "") + std::to_string(number);
}

class Demo {
 public:
  Demo(ShopClient& shop, const base::Clock& clock, base::Random& random,
       std::vector<std::string>* order_ids)
      : shop_(shop), clock_(clock), random_(random), order_ids_(order_ids) {}

  Shopper shopper() { return make_shopper(clock_, random_); }

  std::string american_express() { return make_card_number(random_, "3782", 15); }

  // Places an order and describes the result, e.g. "202, completed, stock -2, 1 capture".
  absl::StatusOr<std::string> place(const Shopper& shopper, const CheckoutLine& line) {
    BOOKSTORE_ASSIGN_OR_RETURN(const int64_t before, shop_.available_stock(line.book_id));
    BOOKSTORE_ASSIGN_OR_RETURN(const http::Response response,
                               shop_.checkout(checkout_body(shopper, line), new_key()));
    if (response.status != 202) return describe_error(response);
    return describe_outcome(response, line.book_id, before);
  }

  absl::StatusOr<std::string> place_typical(const Shopper& shopper, int64_t quantity) {
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string book_id, shop_.pick_stocked_book());
    return place(shopper, {book_id, quantity});
  }

  absl::StatusOr<std::string> place_exceeding_stock() {
    BOOKSTORE_ASSIGN_OR_RETURN(const CheckoutLine line, shop_.line_exceeding_stock());
    return place(shopper(), line);
  }

  absl::StatusOr<std::string> place_twice_with_one_key() {
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string book_id, shop_.pick_stocked_book());
    BOOKSTORE_ASSIGN_OR_RETURN(const int64_t before, shop_.available_stock(book_id));
    const std::string body = checkout_body(shopper(), {book_id, 1});
    const std::string key = new_key();
    BOOKSTORE_ASSIGN_OR_RETURN(const http::Response first, shop_.checkout(body, key));
    BOOKSTORE_ASSIGN_OR_RETURN(const http::Response second, shop_.checkout(body, key));
    if (first.status != 202) return describe_error(first);
    const std::string replay =
        second.headers.get("Idempotency-Replayed") == "true" ? "replayed" : "not replayed";
    const std::string order = first.headers.get("Location") == second.headers.get("Location")
                                  ? "the same order"
                                  : "a different order";
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string end, describe_outcome(first, book_id, before));
    return std::to_string(second.status) + " " + replay + " with " + order + "; " + end;
  }

  // Orders 99 copies with express shipping and a disposable e-mail address.
  absl::StatusOr<std::string> place_fraud() {
    Shopper fraudster = shopper();
    fraudster.name = "X Y";
    fraudster.email = fraudster.email.substr(0, fraudster.email.find('@')) + "@mailinator.com";
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string book_id, shop_.pick_stocked_book(99));
    BOOKSTORE_ASSIGN_OR_RETURN(
        const http::Response response,
        shop_.checkout(checkout_body(fraudster, {book_id, 99}, "express"), new_key()));
    return response.status == 202 ? "202" : describe_error(response);
  }

  // Buys two copies and ships them, e.g. "shipped".
  absl::StatusOr<std::string> place_and_ship(AdminClient& admin) {
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string book_id, shop_.pick_stocked_book());
    BOOKSTORE_ASSIGN_OR_RETURN(const json::Value order, buy_two(book_id));
    BOOKSTORE_ASSIGN_OR_RETURN(
        const json::Value shipped,
        create(admin, order, "shipments", {{"carrier", "Demo Post"}, {"tracking_number", "1"}}));
    return text_at(shipped, "/fulfilment/status");
  }

  // Buys two copies and refunds them, e.g. "canceled, refund succeeded, stock +0".
  absl::StatusOr<std::string> place_and_refund(AdminClient& admin) {
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string book_id, shop_.pick_stocked_book());
    BOOKSTORE_ASSIGN_OR_RETURN(const int64_t before, shop_.available_stock(book_id));
    BOOKSTORE_ASSIGN_OR_RETURN(const json::Value order, buy_two(book_id));
    BOOKSTORE_RETURN_IF_ERROR(
        create(admin, order, "refunds", {{"reason", "demo"}, {"all", true}, {"restock", true}})
            .status());
    BOOKSTORE_ASSIGN_OR_RETURN(const json::Value refunded, wait_for_refund(admin, order));
    BOOKSTORE_ASSIGN_OR_RETURN(const int64_t after, shop_.available_stock(book_id));
    return text_at(refunded, "/status") + ", refund " + text_at(refunded, "/refunds/0/status") +
           ", stock " + signed_number(after - before);
  }

 private:
  // Returns the order once it has ended.
  absl::StatusOr<json::Value> buy_two(const std::string& book_id) {
    BOOKSTORE_ASSIGN_OR_RETURN(const http::Response response,
                               shop_.checkout(checkout_body(shopper(), {book_id, 2}), new_key()));
    if (response.status != 202) return absl::UnavailableError(describe_error(response));
    BOOKSTORE_ASSIGN_OR_RETURN(const json::Value accepted, json::parse(response.body));
    record_order(text_at(accepted, "/id"));
    return shop_.wait_for_end(text_at(accepted, "/id"),
                              base::Deadline::after(clock_, kOrderTimeoutMs));
  }

  static absl::StatusOr<json::Value> read_fulfilment(AdminClient& admin, const json::Value& order) {
    return body_of(admin.get("/orders/" + text_at(order, "/id") + "/fulfilment"));
  }

  // Posts `request` with the order's current version to its shipments or refunds.
  absl::StatusOr<json::Value> create(AdminClient& admin, const json::Value& order,
                                     const std::string& collection, json::Object request) {
    BOOKSTORE_ASSIGN_OR_RETURN(const json::Value fulfilment, read_fulfilment(admin, order));
    if (const auto* version = fulfilment.as_object().if_contains("version"))
      request["version"] = *version;
    return body_of(
        admin.create("/orders/" + text_at(order, "/id") + "/" + collection, request, new_key()));
  }

  // Returns the fulfilment once the refund is no longer `requested`, or after the timeout.
  absl::StatusOr<json::Value> wait_for_refund(AdminClient& admin, const json::Value& order) {
    const auto deadline = base::Deadline::after(clock_, kOrderTimeoutMs);
    for (;; std::this_thread::sleep_for(kRefundPollInterval)) {
      BOOKSTORE_ASSIGN_OR_RETURN(json::Value fulfilment, read_fulfilment(admin, order));
      if (text_at(fulfilment, "/refunds/0/status") != "requested" || deadline.passed(clock_))
        return fulfilment;
    }
  }

  std::string new_key() { return "demo-" + ids::make_ulid(clock_, random_); }

  // Describes an error response, e.g. "422 card_invalid, /card/number luhn_failed".
  std::string describe_error(const http::Response& response) {
    std::string text = std::to_string(response.status);
    const auto problem = json::parse(response.body);
    if (!problem.ok()) return text;
    record_order(text_at(*problem, "/order_id"));
    text += " " + text_at(*problem, "/code");
    const std::string pointer = text_at(*problem, "/errors/0/pointer");
    return pointer.empty() ? text
                           : text + ", " + pointer + " " + text_at(*problem, "/errors/0/code");
  }

  absl::StatusOr<std::string> describe_outcome(const http::Response& response,
                                               const std::string& book_id, int64_t before) {
    BOOKSTORE_ASSIGN_OR_RETURN(const json::Value accepted, json::parse(response.body));
    const std::string order_id = text_at(accepted, "/id");
    record_order(order_id);
    BOOKSTORE_ASSIGN_OR_RETURN(
        const json::Value order,
        shop_.wait_for_end(order_id, base::Deadline::after(clock_, kOrderTimeoutMs)));
    BOOKSTORE_ASSIGN_OR_RETURN(const int64_t after, shop_.available_stock(book_id));
    BOOKSTORE_ASSIGN_OR_RETURN(const int64_t captures, shop_.capture_count(order_id));
    const std::string reason = text_at(order, "/reason");
    return std::to_string(response.status) + ", " + text_at(order, "/status") +
           (reason.empty() ? "" : " " + reason) + ", stock " + signed_number(after - before) +
           ", " + std::to_string(captures) + (captures == 1 ? " capture" : " captures");
  }

  void record_order(const std::string& order_id) {
    if (order_ids_ != nullptr && !order_id.empty()) order_ids_->push_back(order_id);
  }

  ShopClient& shop_;
  const base::Clock& clock_;
  base::Random& random_;
  std::vector<std::string>* const order_ids_;
};

// Returns the steps of the shop's owner. `admin` must outlive them.
std::vector<DemoStep> fulfilment_steps(const Demo& shoppers, AdminClient& admin) {
  const auto demo = std::make_shared<Demo>(shoppers);
  return {{"an order that is shipped", "shipped",
           [demo, &admin] { return demo->place_and_ship(admin); }},
          {"an order that is refunded", "canceled, refund succeeded, stock +0",
           [demo, &admin] { return demo->place_and_refund(admin); }}};
}

// Returns 0 if every timeline is complete and valid.
int check_timelines(Shop& shop, const std::vector<std::string>& order_ids, const base::Clock& clock,
                    terminal::Console& console) {
  const auto admin = shop.admin();
  if (!admin.ok()) return terminal::fail(admin.status());
  const auto report = check_causality((*admin)->target(), order_ids, "", clock,
                                      base::Deadline::after(clock, kOrderTimeoutMs));
  if (!report.ok()) return terminal::fail(report.status());
  console.line(causality_summary(*report));
  for (const std::string& problem : report->problems) console.line(problem);
  if (report->valid() && report->incomplete_count == 0) return 0;
  return terminal::fail("causality check failed: timelines are invalid or incomplete");
}

struct DemoTarget {
  std::string url;
  std::string database;
};

absl::StatusOr<DemoTarget> find_demo_target(Shop& shop, const DemoOptions& options) {
  if (shop.url.empty()) {
    shop.database.clear();  // It applies only to --url.
    BOOKSTORE_ASSIGN_OR_RETURN(const auto local,
                               shop.local("pass --url URL, and --smoke or --database URL"));
    return DemoTarget{local.http_url(), local.database};
  }
  if (!options.smoke && !options.payments && shop.database.empty())
    return exit_error(
        kExitUsage,
        "the demo checks stock and payments in the database; pass --database URL, or --smoke");
  return DemoTarget{shop.url, shop.database};
}

// Runs the steps, prints their results and returns the exit code.
int run_steps(const Shop& shop, const std::vector<DemoStep>& steps, terminal::Console& console) {
  std::vector<std::vector<terminal::Cell>> rows;
  json::Array items;
  int differences = 0;
  for (const DemoStep& step : steps) {
    const absl::StatusOr<std::string> result = step.run();
    const std::string actual = result.ok() ? *result : base::str(result.status().message());
    const bool same = actual == step.expected;
    differences += same ? 0 : 1;
    items.push_back(
        json::Object{{"scenario", step.name}, {"expected", step.expected}, {"actual", actual}});
    rows.push_back(
        {{step.name},
         {step.expected},
         {actual, same ? terminal::Colour::kPlain : terminal::Colour::kRed},
         {same ? "ok" : "FAILED", same ? terminal::Colour::kGreen : terminal::Colour::kRed}});
  }
  if (shop.as_json)
    print_json(json::Object{{"items", items}});
  else
    console.table({"scenario", "expected", "actual", "result"}, rows);
  if (differences == 0) return 0;
  return terminal::fail(std::to_string(differences) + " of " + std::to_string(rows.size()) +
                        " scenarios failed");
}

constexpr auto kSandbox = selling::PaymentProvider::kSandbox;

Outcome check_payments(Shop& shop, const DemoOptions& options, ShopClient& client,
                       const base::Clock& clock, base::Random& random, terminal::Console& console) {
  const auto provider = read_payment_provider(client);
  if (!provider.ok()) return mark_unavailable(provider.status());
  if (*provider == selling::PaymentProvider::kStripeLive)
    return terminal::fail("this shop uses Stripe's live mode; run the check with test keys");
  console.line(*provider == kSandbox ? "provider: the sandbox; Stripe is not contacted"
                                     : "provider: Stripe in test mode");
  // The test cards are always the same, so a new shopper in each run would look like card fraud.
  Shopper shopper = make_shopper(clock, random);
  shopper.name = "Payment Check";
  shopper.email = "payment-check@example.org";
  shopper.street = "Test Street 1";
  shopper.country = options.country;
  shopper.postal_code = options.postal_code;
  shopper.region = options.region;
  if (const int failed = run_steps(shop, payment_steps(client, shopper, clock, random), console))
    return failed;
  if (shop.url.empty()) return audit_command(shop, {.wait_ms = options.wait_ms});
  console.line("not checked: the provider's ledger; run 'bookstore audit'");
  return 0;
}

// Places real orders. Succeeds if all results are as expected and, with `check_causality`, every
// order's event timeline is complete and has valid vector clocks. Without a token, no order is
// shipped or refunded.
Outcome run_demo(Shop& shop, const DemoOptions& options) {
  BOOKSTORE_ASSIGN_OR_RETURN(const DemoTarget target, find_demo_target(shop, options));
  const base::SystemClock clock;
  base::SystemRandom random;
  ShopClient client(target.url, shop.ca_file, target.database, clock);
  terminal::Console console(shop.as_json ? stderr : stdout);
  if (options.payments) return check_payments(shop, options, client, clock, random, console);
  if (options.smoke) {
    const auto order_id =
        buy_one_book(client, clock, random, base::Deadline::after(clock, options.wait_ms));
    if (!order_id.ok()) return mark_unavailable(order_id.status());
    if (order_id->empty())
      return shop.print(json::Object{{"order_id", nullptr}},
                        "a book is in stock; no order was placed, as the shop uses Stripe");
    return shop.print(json::Object{{"order_id", *order_id}}, "order " + *order_id + " completed");
  }
  const auto provider = read_payment_provider(client);
  if (!provider.ok()) return mark_unavailable(provider.status());
  if (*provider != kSandbox)
    return terminal::fail("this shop uses Stripe, which takes no card numbers; add --payments");
  std::vector<std::string> order_ids;
  std::vector<DemoStep> steps = demo_steps(client, clock, random, &order_ids);
  const auto admin = shop.admin();
  if (admin.ok()) {
    std::ranges::move(fulfilment_steps({client, clock, random, &order_ids}, **admin),
                      std::back_inserter(steps));
  }
  if (const int failed = run_steps(shop, steps, console)) return failed;
  if (!admin.ok())
    console.line("not run: the shipment and the refund; " + base::str(admin.status().message()));
  return options.check_causality ? check_timelines(shop, order_ids, clock, console) : kExitSuccess;
}

}  // namespace

std::vector<DemoStep> demo_steps(ShopClient& shop, const base::Clock& clock, base::Random& random,
                                 std::vector<std::string>* order_ids) {
  const auto demo = std::make_shared<Demo>(shop, clock, random, order_ids);
  return {
      {"a valid order", "202, completed, stock -2, 1 capture",
       [demo] { return demo->place_typical(demo->shopper(), 2); }},
      {"an American Express card (15 digits, 4-digit CVC)", "202, completed, stock -1, 1 capture",
       [demo] {
         Shopper shopper = demo->shopper();
         shopper.card_number = demo->american_express();
         shopper.cvc = "1234";
         return demo->place_typical(shopper, 1);
       }},
      {"a mistyped card number", "422 card_invalid, /card/number luhn_failed",
       [demo] {
         Shopper shopper = demo->shopper();
         char& last = shopper.card_number.back();
         last = last == '9' ? '0' : static_cast<char>(last + 1);
         return demo->place_typical(shopper, 1);
       }},
      {"an expired card", "422 card_invalid, /card/expiry_year expired",
       [demo] {
         Shopper shopper = demo->shopper();
         shopper.expiry_year = 2020;  // Last year's card is valid until 12:00 UTC on 1 January.
         return demo->place_typical(shopper, 1);
       }},
      {"a declined payment", "202, rejected card_declined, stock +0, 0 captures",
       [demo] {
         Shopper shopper = demo->shopper();
         shopper.card_number = "4000000000000002";  // the provider's test card for a decline
         return demo->place_typical(shopper, 1);
       }},
      {"a fraudulent order", "422 order_declined", [demo] { return demo->place_fraud(); }},
      {"an order that exceeds the stock", "409 out_of_stock, /items/0/quantity out_of_stock",
       [demo] { return demo->place_exceeding_stock(); }},
      {"a repeated Idempotency-Key",
       "202 replayed with the same order; 202, completed, stock -1, 1 capture",
       [demo] { return demo->place_twice_with_one_key(); }},
  };
}

void add_demo(CommandLine& line) {
  auto& options = line.make<DemoOptions>();
  CLI::App* const command = line.add("demo", kUsesApi | kDatabase, [&](Shop& shop) -> Outcome {
    if (shop.url.empty()) BOOKSTORE_RETURN_IF_ERROR(line.check_local_fallback("--url"));
    return run_demo(shop, options);
  });
  command->add_flag("--check-causality", options.check_causality,
                    "also verify the vector clocks in each order's timeline");
  command->add_flag("--smoke", options.smoke, "only buy one book; needs no database or token")
      ->excludes("--check-causality");
  add_duration(*command, "--wait", options.wait_ms,
               "with --smoke: retry for up to this long (default: 1m)");
  CLI::Option* const payments = command
                                    ->add_flag("--payments", options.payments,
                                               "pay with Stripe's test cards, then run the audit")
                                    ->excludes("--smoke", "--check-causality");
  command->add_option("--country", options.country, "the buyer's country (default: DE)")
      ->needs(payments);
  command
      ->add_option("--postal-code", options.postal_code, "the buyer's postal code (default: 10115)")
      ->needs(payments);
  command->add_option("--region", options.region, "the buyer's state or province")->needs(payments);
  command->footer("The demo places real orders, which reduce stock. It can be run repeatedly.");
}

}  // namespace bookstore::cli
