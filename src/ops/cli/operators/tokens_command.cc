#include <algorithm>
#include <cstdio>

#include "absl/strings/str_join.h"
#include "base/bytes.h"
#include "base/random.h"
#include "base/status.h"
#include "cli/commands.h"
#include "cli/operators/record_command.h"
#include "crypto/hash.h"
#include "json/json.h"
#include "operators/access.h"
#include "terminal/console.h"
#include "terminal/local_time.h"

namespace bookstore::cli {
namespace {

struct TokenArguments {
  std::string name;
  std::vector<std::string> scopes;
  int64_t days = 90;
  bool no_expiry = false, all = false;
};

json::Object token_json(const operators::Token& token, base::WallMs now_ms) {
  const auto time = [](std::optional<base::WallMs> ms) {
    return ms ? json::Value(base::format_rfc3339(*ms)) : json::Value(nullptr);
  };
  return {{"name", token.name},
          {"scopes", json::Array(token.scopes.begin(), token.scopes.end())},
          {"state", token.state(now_ms)},
          {"created_at", time(token.created_ms)},
          {"expires_at", time(token.expires_ms)},
          {"revoked_at", time(token.revoked_ms)}};
}

std::string token_expiry_text(const operators::Token& token) {
  return token.expires_ms ? terminal::format_local_time(*token.expires_ms) : "never";
}

absl::Status tokens_create(Shop& shop, const TokenArguments& arguments) {
  BOOKSTORE_ASSIGN_OR_RETURN(postgres::Pool* const pool, shop.pool());
  base::SystemRandom random;
  std::string secret(32, '\0');
  std::ranges::generate(secret, [&] { return static_cast<char>(random.next()); });
  const base::WallMs now_ms = pool->clock().wall_ms();
  operators::Token token{.name = arguments.name,
                         .hash = crypto::sha256(secret),
                         .scopes = operators::all_scopes(),
                         .created_ms = now_ms};
  std::erase_if(token.scopes, [&](const std::string& scope) {
    return std::ranges::count(arguments.scopes, scope) == 0;
  });
  if (!arguments.no_expiry) token.expires_ms = now_ms + arguments.days * 86'400'000;
  BOOKSTORE_RETURN_IF_ERROR(
      operators::create_token(*pool, token, command_actor(), shop.deadline()));
  if (shop.as_json) {
    json::Object created = token_json(token, now_ms);
    created["token"] = base::to_hex(secret);
    print_json(created);
    return absl::OkStatus();
  }
  std::fprintf(stderr, "Created '%s' (scopes: %s; expires: %s). The token is shown only once.\n",
               token.name.c_str(), absl::StrJoin(token.scopes, ", ").c_str(),
               token_expiry_text(token).c_str());
  std::puts(base::to_hex(secret).c_str());
  return absl::OkStatus();
}

absl::Status tokens_list(Shop& shop, const TokenArguments& arguments) {
  BOOKSTORE_ASSIGN_OR_RETURN(postgres::Pool* const pool, shop.pool());
  BOOKSTORE_ASSIGN_OR_RETURN(const postgres::Lease connection, pool->acquire(shop.deadline()));
  const auto revoked = arguments.all ? operators::Revoked::kInclude : operators::Revoked::kOmit;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto tokens,
                             operators::list_tokens(*connection, revoked, shop.deadline()));
  const base::WallMs now_ms = pool->clock().wall_ms();
  json::Array items;
  std::vector<std::vector<terminal::Cell>> rows;
  for (const operators::Token& token : tokens) {
    items.push_back(token_json(token, now_ms));
    rows.push_back({{token.name},
                    {absl::StrJoin(token.scopes, ",")},
                    {std::string(token.state(now_ms))},
                    {terminal::format_local_time(token.created_ms)},
                    {token_expiry_text(token)}});
  }
  terminal::Console console(stdout);
  if (shop.as_json) {
    console.line(json::write(json::Object{{"items", std::move(items)}}));
  } else if (rows.empty()) {
    console.line("There are no tokens; './bookstore tokens create' makes one.");
  } else {
    console.table({"name", "scopes", "state", "created", "expires"}, rows);
  }
  return absl::OkStatus();
}

absl::Status tokens_revoke(Shop& shop, const TokenArguments& arguments) {
  BOOKSTORE_ASSIGN_OR_RETURN(postgres::Pool* const pool, shop.pool());
  BOOKSTORE_RETURN_IF_ERROR(
      operators::revoke_token(*pool, arguments.name, command_actor(), shop.deadline()));
  terminal::Console console(stdout);
  if (shop.as_json) {
    console.line(json::write(json::Object{{"revoked", arguments.name}}));
    return absl::OkStatus();
  }
  console.line("Revoked '" + arguments.name + "'. It stops working within a few seconds.");
  if (arguments.name == "admin")
    console.line(
        "Local commands such as './bookstore orders' use the token in admin.token. Write another "
        "token to that file, or delete it and restart the platform.");
  return absl::OkStatus();
}

void add_create_options(CLI::App& create, TokenArguments& arguments) {
  const auto name_error = [](const std::string& name) {
    return operators::is_valid_token_name(name)
               ? ""
               : "must be 1 to 40 lowercase letters, digits, '.', '-' or '_'";
  };
  create.add_option("name", arguments.name, "the person or system that uses the token")
      ->required()
      ->check(CLI::Validator(name_error, ""));
  create.add_option("--scopes", arguments.scopes, "comma-separated scopes")
      ->required()
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(CLI::IsMember(operators::all_scopes()));
  create.add_option("--days", arguments.days, "days until the token expires")
      ->capture_default_str()
      ->check(CLI::Range(1, 3'650));
  create.add_flag("--no-expiry", arguments.no_expiry, "keep the token valid until it is revoked")
      ->excludes("--days");
  create.footer(
      "Prints only the token to stdout. It cannot be shown again.\n\n"
      "Example:\n"
      "  (umask 077; ./bookstore tokens create ada --scopes read,orders > ada.token)");
}

}  // namespace

void add_tokens(CommandLine& line) {
  auto& arguments = line.make<TokenArguments>();
  CLI::App* const tokens = line.add("tokens");
  const auto add = [&](const char* name, const char* summary, auto run) {
    return line.add(tokens, name, summary, kUsesDatabase,
                    [&arguments, run](Shop& shop) { return run(shop, arguments); });
  };
  add_create_options(*add("create", "Create a token", tokens_create), arguments);
  add("list", "List the tokens", tokens_list)
      ->add_flag("--all", arguments.all, "include revoked tokens");
  add("revoke", "Revoke a token and end its console sessions", tokens_revoke)
      ->add_option("name", arguments.name, "name of the token")
      ->required();
  tokens->footer(
      "Scopes (none implies another):\n"
      "  read       view orders, the cluster and the audit log; the console needs it\n"
      "  orders     review, retry and abort orders; export and erase customers\n"
      "  catalogue  import and remove books\n"
      "  cluster    override circuit breakers and inject faults\n"
      "These commands use the database, so they work without a token. Changes take effect within\n"
      "a few seconds.");
}

}  // namespace bookstore::cli
