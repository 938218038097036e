#include <map>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/file.h"
#include "cli/commands.h"
#include "documents/templates.h"
#include "json/json.h"
#include "money/money.h"
#include "selling/settings/settings_file.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

struct SettingsCheckOptions {
  std::filesystem::path file;
  bool live = false;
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
  return write_files_to_edit(folder, selling::example_files(),
                             "edit these files, then pass '--shop-settings " +
                                 (folder / selling::kSettingsFileName).string() + "'");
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

void add_template_commands(CommandLine& line, CLI::App* settings) {
  auto& folder = line.make<std::filesystem::path>();
  CLI::App* const init =
      line.add(settings, "init-templates",
               "Write the templates of e-mails and printable documents to a folder", kNoOptions,
               [&](Shop&) { return init_templates(folder); });
  init->add_option("folder", folder, "output folder")->required()->type_name("DIR");
  init->footer("Never replaces a file. docs/fulfilment.md lists the variables.");

  CLI::App* const check = line.add(settings, "check-templates", "Validate a folder of templates",
                                   kNoOptions, [&](Shop&) { return check_templates(folder); });
  check->add_option("folder", folder, "templates folder")->required()->type_name("DIR");
  check->footer("If invalid, the exit code is 1 and the error names the file and the cause.");
}

std::string delivery_price_text(const std::string& currency, const selling::DeliveryPrice& price) {
  if (currency == selling::kAllOthers)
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
void print_tax_rates(const selling::Settings& settings, terminal::Console& console) {
  std::map<std::tuple<base::WallMs, std::string, int32_t>, std::vector<std::string>> places;
  for (const selling::TaxRate& rate : settings.tax_rates) {
    const std::string bindings = rate.bindings.empty() ? "all" : absl::StrJoin(rate.bindings, ", ");
    std::string place = rate.region.empty() ? rate.country : rate.country + "-" + rate.region;
    if (!rate.name.empty()) place += " " + rate.name;
    if (!rate.postal_prefixes.empty())
      place += " (" + absl::StrJoin(rate.postal_prefixes, ", ") + ")";
    places[{rate.valid_from_ms, bindings, rate.rate_millipercent}].push_back(place);
  }
  std::vector<std::vector<terminal::Cell>> rows;
  for (const auto& [key, codes] : places) {
    const auto& [valid_from_ms, bindings, millipercent] = key;
    rows.push_back({{base::format_rfc3339(valid_from_ms)},
                    {bindings},
                    {absl::StrCat(millipercent / 1'000.0, "%")},
                    {absl::StrJoin(codes, " ")}});
  }
  console.table({"valid from", "bindings", "tax", "places"}, rows);
}

void print_settings(const selling::Settings& settings, terminal::Console& console) {
  std::vector<std::vector<terminal::Cell>> rows;
  for (const selling::Zone& zone : settings.zones) {
    for (const selling::DeliveryMethod& method : zone.methods) {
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
                            settings.prices_include_tax ? "include" : "exclude", " tax; time zone ",
                            settings.time_zone));
  for (const std::string_view id : selling::kLegalPageIds) {
    const auto page = settings.legal_pages.find(std::string(id));
    std::vector<std::string> languages;
    if (page != settings.legal_pages.end())
      for (const selling::LegalText& text : page->second) languages.push_back(text.language);
    console.line(std::string(id) + ": " +
                 (languages.empty() ? "missing" : absl::StrJoin(languages, ", ")));
  }
}

int check_settings(const SettingsCheckOptions& options, bool as_json) {
  const base::WallMs now_ms = base::SystemClock().wall_ms();
  const std::filesystem::path file = options.file.empty() ? "." : options.file;
  const auto settings = selling::read_settings(file, selling::PaymentProvider::kSandbox, now_ms);
  const absl::Status live =
      settings.ok()
          ? selling::read_settings(file, selling::PaymentProvider::kStripeLive, now_ms).status()
          : settings.status();
  const absl::Status& result = options.live ? live : settings.status();
  terminal::Console console(stdout);
  if (as_json) {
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

void add_settings(CommandLine& line) {
  CLI::App* const command = line.add("settings");
  command->footer(
      "The settings are one TOML file with the seller, delivery zones and tax rates. The legal\n"
      "pages are Markdown files beside it. See docs/selling.md.\n\n"
      "Example:\n"
      "  bookstore settings init my-shop\n"
      "  bookstore settings check my-shop/shop.toml\n"
      "  bookstore up --shop-settings my-shop/shop.toml");

  auto& folder = line.make<std::filesystem::path>();
  CLI::App* const init =
      line.add(command, "init", "Write the example settings and legal pages to a folder",
               kNoOptions, [&](Shop&) { return init_settings(folder); });
  init->add_option("folder", folder, "output folder")->required()->type_name("DIR");
  init->footer("Never replaces a file.");

  auto& options = line.make<SettingsCheckOptions>();
  CLI::App* const check =
      line.add(command, "check", "Validate a settings file and its legal pages", kJson,
               [&](Shop& shop) { return check_settings(options, shop.as_json); });
  check->add_option("file", options.file, "settings file")->required()->type_name("FILE");
  check->add_flag("--live", options.live, "also fail unless Stripe's live mode accepts them");
  check->footer("If invalid, the exit code is 1 and the error names the file, line and field.");
  add_template_commands(line, command);
}

}  // namespace bookstore::cli
