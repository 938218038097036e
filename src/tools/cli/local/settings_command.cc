#include "cli/local/settings_command.h"

#include <map>
#include <memory>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/file.h"
#include "cli/command_summary.h"
#include "documents/templates.h"
#include "json/json.h"
#include "money/money.h"
#include "shop/settings/settings_file.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

struct SettingsCheckOptions {
  std::filesystem::path file;
  bool live = false;
  bool as_json = false;
};

int write_files_to_edit(const std::filesystem::path& folder,
                        const std::map<std::string, std::string>& files,
                        const std::string& advice) {
  std::error_code error;
  for (const auto& [name, text] : files) {
    if (std::filesystem::exists(folder / name, error))
      return terminal::fail(absl::AlreadyExistsError((folder / name).string() +
                                                     " already exists; choose another folder"));
  }
  std::filesystem::create_directories(folder, error);
  terminal::Console console(stdout);
  for (const auto& [name, text] : files) {
    const absl::Status written = base::write_file(folder / name, text, {.overwrite = false});
    if (!written.ok()) return terminal::fail(written);
    console.line("wrote " + (folder / name).string());
  }
  console.line(advice + " to 'up' or to the orchestrator");
  return 0;
}

int init_settings(const std::filesystem::path& folder) {
  return write_files_to_edit(folder, shop::example_files(),
                             "edit these files, then pass '--shop-settings " +
                                 (folder / shop::kSettingsFileName).string() + "'");
}

int init_templates(const std::filesystem::path& folder) {
  return write_files_to_edit(
      folder, documents::default_template_files(),
      "edit these files, delete the unchanged ones, then pass '--templates " + folder.string() +
          "'");
}

int check_templates(const std::filesystem::path& folder) {
  const auto templates = documents::Templates::load(folder);
  if (!templates.ok()) return terminal::fail(templates.status());
  terminal::Console(stdout).line("the templates are valid; languages: " +
                                 absl::StrJoin((*templates)->languages(), ", "));
  return 0;
}

void add_template_commands(CLI::App& settings, int& exit_code) {
  const auto folder = std::make_shared<std::filesystem::path>();
  CLI::App* const init = settings.add_subcommand(
      "init-templates", "Write the templates of e-mails and printable documents to a folder");
  init->add_option("folder", *folder, "output folder")->required()->type_name("DIR");
  init->callback([folder, &exit_code] { exit_code = init_templates(*folder); });
  init->footer("Never replaces a file. docs/fulfilment.md lists the variables.");

  CLI::App* const check =
      settings.add_subcommand("check-templates", "Validate a folder of templates");
  check->add_option("folder", *folder, "templates folder")->required()->type_name("DIR");
  check->callback([folder, &exit_code] { exit_code = check_templates(*folder); });
  check->footer("Exit codes: 0 valid, 1 invalid (the error names the file and the cause).");
}

std::string delivery_price_text(const std::string& currency, const shop::DeliveryPrice& price) {
  if (currency == shop::kAllOthers)
    return price.price_minor == 0
               ? "any currency free"
               : absl::StrCat("any currency ", price.price_minor, " minor units");
  const auto amount = [&](int64_t minor) { return money::format_amount({currency, minor}); };
  std::string text = currency + " " + amount(price.price_minor);
  if (price.free_from_minor)
    absl::StrAppend(&text, " (", price.floor_minor == 0 ? "free" : amount(price.floor_minor),
                    " from ", amount(*price.free_from_minor), ")");
  return text;
}

// Prints one row for each combination of start time, bindings and rate.
void print_tax_rates(const shop::Settings& settings, terminal::Console& console) {
  std::map<std::tuple<base::WallMs, std::string, int32_t>, std::vector<std::string>> places;
  for (const shop::TaxRate& rate : settings.tax_rates) {
    const std::string bindings = rate.bindings.empty() ? "all" : absl::StrJoin(rate.bindings, ", ");
    places[{rate.valid_from_ms, bindings, rate.rate_basis_points}].push_back(
        rate.region.empty() ? rate.country : rate.country + "-" + rate.region);
  }
  std::vector<std::vector<terminal::Cell>> rows;
  for (const auto& [key, codes] : places) {
    const auto& [valid_from_ms, bindings, basis_points] = key;
    rows.push_back({{base::format_rfc3339(valid_from_ms)},
                    {bindings},
                    {absl::StrCat(basis_points / 100.0, "%")},
                    {absl::StrJoin(codes, " ")}});
  }
  console.table({"valid from", "bindings", "tax", "places"}, rows);
}

void print_settings(const shop::Settings& settings, terminal::Console& console) {
  std::vector<std::vector<terminal::Cell>> rows;
  for (const shop::Zone& zone : settings.zones) {
    for (const shop::DeliveryMethod& method : zone.methods) {
      std::vector<std::string> prices;
      for (auto price = method.prices.rbegin(); price != method.prices.rend(); ++price)
        prices.push_back(delivery_price_text(price->first, price->second));
      rows.push_back({{zone.name},
                      {method.shipping_class},
                      {absl::StrCat(method.days_min, " to ", method.days_max)},
                      {absl::StrJoin(prices, ", ")}});
    }
  }
  console.table({"zone", "class", "days", "price"}, rows);
  console.line("");
  print_tax_rates(settings, console);
  console.line("");
  console.line(absl::StrCat("seller: ", settings.seller.name, "; prices ",
                            settings.prices_include_tax ? "include" : "exclude", " tax"));
  for (const std::string_view id : shop::kLegalPageIds) {
    const auto page = settings.legal_pages.find(std::string(id));
    std::vector<std::string> languages;
    if (page != settings.legal_pages.end())
      for (const shop::LegalText& text : page->second) languages.push_back(text.language);
    console.line(std::string(id) + ": " +
                 (languages.empty() ? "missing" : absl::StrJoin(languages, ", ")));
  }
}

int check_settings(const SettingsCheckOptions& options) {
  const base::WallMs now_ms = base::SystemClock().wall_ms();
  const std::filesystem::path file = options.file.empty() ? "." : options.file;
  const auto settings = shop::read_settings(file, shop::PaymentProvider::kSandbox, now_ms);
  const absl::Status live =
      settings.ok() ? shop::read_settings(file, shop::PaymentProvider::kStripeLive, now_ms).status()
                    : settings.status();
  const absl::Status& result = options.live ? live : settings.status();
  terminal::Console console(stdout);
  if (options.as_json) {
    json::Object report{{"valid", settings.ok()}, {"ready_for_live_mode", live.ok()}};
    if (!live.ok()) report["error"] = std::string(live.message());
    console.line(json::write(report));
    return result.ok() ? 0 : 1;
  }
  if (!result.ok()) return terminal::fail(result);
  print_settings(*settings, console);
  console.line(live.ok() ? "the settings are valid, also for Stripe's live mode"
                         : "the settings are valid, but not yet for Stripe's live mode: " +
                               std::string(live.message()));
  return 0;
}

}  // namespace

void add_settings(CLI::App& app, int& exit_code) {
  CLI::App* const command = app.add_subcommand("settings", command_summary("settings"));
  command->require_subcommand(1);
  command->footer(
      "The settings are one TOML file with the seller, delivery zones and tax rates. The legal\n"
      "pages are Markdown files beside it. See docs/selling.md.\n\n"
      "Example:\n"
      "  bookstore settings init my-shop\n"
      "  bookstore settings check my-shop/shop.toml\n"
      "  bookstore up --shop-settings my-shop/shop.toml");

  const auto folder = std::make_shared<std::filesystem::path>();
  CLI::App* const init =
      command->add_subcommand("init", "Write the example settings and legal pages to a folder");
  init->add_option("folder", *folder, "output folder")->required()->type_name("DIR");
  init->callback([folder, &exit_code] { exit_code = init_settings(*folder); });
  init->footer("Never replaces a file. Exit codes: 0 success, non-zero otherwise.");

  const auto options = std::make_shared<SettingsCheckOptions>();
  CLI::App* const check =
      command->add_subcommand("check", "Validate a settings file and its legal pages");
  check->add_option("file", options->file, "settings file")->required()->type_name("FILE");
  check->add_flag("--live", options->live, "also fail unless Stripe's live mode accepts them");
  check->add_flag("--json", options->as_json, "print JSON");
  check->callback([options, &exit_code] { exit_code = check_settings(*options); });
  check->footer("Exit codes: 0 valid, 1 invalid (the error names the file, line and field).");
  add_template_commands(*command, exit_code);
}

}  // namespace bookstore::cli
