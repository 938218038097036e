#include "cli/cluster/cluster_options.h"

#include <CLI/CLI.hpp>
#include <memory>

#include "absl/strings/numbers.h"
#include "cli/cluster/cluster_command.h"
#include "cli/command_summary.h"
#include "platform/state/address.h"

namespace bookstore::cli {
namespace {

struct Cluster {
  ClusterOptions options;
  uint64_t id = 0, old_id = 0;
  std::string address;
  uint64_t queue = 0;
  uint32_t executing = 0;
};
using ClusterPtr = std::shared_ptr<Cluster>;

std::string member_error(const std::string& text) {
  uint64_t number = 0;
  return absl::SimpleAtoi(text, &number) && number > 0 ? "" : "is a member's number, such as 4";
}

std::string address_error(const std::string& text) {
  const auto address = platform::parse_address(text);
  return address.ok() ? "" : std::string(address.status().message());
}

CLI::App* add_command(CLI::App& cluster, const ClusterPtr& to, const std::string& name,
                      const std::string& purpose) {
  CLI::App* const command = cluster.add_subcommand(name, purpose);
  command->add_option("--state", to->options.state, "the folder of a platform on this machine")
      ->capture_default_str()
      ->type_name("DIR");
  command->add_option("--members", to->options.members, "members elsewhere; one is enough")
      ->delimiter(',')
      ->type_name("HOST:PORT,…");
  command
      ->add_option("--certificates", to->options.certificates,
                   "a folder with ca.pem and operator.pem, for members elsewhere")
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_flag("--plaintext", to->options.plaintext, "speak with them unencrypted");
  return command;
}

void add_member(CLI::App& command, uint64_t& id, const std::string& name,
                const std::string& purpose) {
  command.add_option(name, id, purpose)
      ->required()
      ->check(CLI::Validator(member_error, ""))
      ->type_name("NUMBER");
}

void add_address(CLI::App& command, const ClusterPtr& to) {
  command.add_option("address", to->address, "where its process listens")
      ->required()
      ->check(CLI::Validator(address_error, ""))
      ->type_name("HOST:PORT");
}

void add_looks(CLI::App& cluster, const ClusterPtr& to, int& exit_code) {
  CLI::App* const status =
      add_command(cluster, to, "status", "Who belongs to the group, who leads, who is behind.");
  status->add_flag("--json", to->options.as_json, "for programs");
  status->callback([to, &exit_code] { exit_code = cluster_status(to->options); });
  status->footer("'behind' counts entries that the leader has and the member has not.");
  CLI::App* const why = add_command(
      cluster, to, "why", "Why no orders are taken, or what else is wrong, and what helps.");
  why->callback([to, &exit_code] { exit_code = cluster_why(to->options); });
}

void add_changes(CLI::App& cluster, const ClusterPtr& to, int& exit_code) {
  CLI::App* const add = add_command(cluster, to, "add", "Take a new member in.");
  add_member(*add, to->id, "member", "its number: one that no member had before");
  add_address(*add, to);
  add->callback([to, &exit_code] { exit_code = cluster_add(to->options, to->id, to->address); });
  add->footer(
      "Start its process first: order_executor --member NUMBER --join --group NAME, with an empty\n"
      "folder; 'cluster status' shows the group's NAME. It gets every order, and its vote once it "
      "has\n"
      "caught up.");
  CLI::App* const remove = add_command(cluster, to, "remove", "Let a member go.");
  add_member(*remove, to->id, "member", "its number");
  remove->callback([to, &exit_code] { exit_code = cluster_remove(to->options, to->id); });
  remove->footer("Refused when the rest would be no working majority.");
  CLI::App* const replace =
      add_command(cluster, to, "replace", "Take a new member in and let an old one go.");
  add_member(*replace, to->old_id, "old", "the number of the one that goes");
  add_member(*replace, to->id, "member", "the number of the one that comes");
  add_address(*replace, to);
  replace->callback([to, &exit_code] {
    exit_code = cluster_replace(to->options, to->old_id, to->id, to->address);
  });
  CLI::App* const transfer =
      add_command(cluster, to, "transfer", "Let a member lead, before its leader is stopped.");
  add_member(*transfer, to->id, "member", "the number of the one that shall lead");
  transfer->callback([to, &exit_code] { exit_code = cluster_transfer(to->options, to->id); });
}

void add_settings(CLI::App& cluster, const ClusterPtr& to, int& exit_code) {
  CLI::App* const settings =
      add_command(cluster, to, "settings", "Show or change the queue's settings, while it runs.");
  CLI::Option* const queue =
      settings->add_option("--queue-capacity", to->queue, "orders that may wait")
          ->check(CLI::Range(1, 1'000'000));
  CLI::Option* const executing =
      settings->add_option("--executing", to->executing, "orders executed at once")
          ->check(CLI::Range(1, 1'024));
  settings->callback([to, queue, executing, &exit_code] {
    exit_code = cluster_configure(
        to->options, queue->count() != 0 ? std::optional(to->queue) : std::nullopt,
        executing->count() != 0 ? std::optional(to->executing) : std::nullopt);
  });
}

}  // namespace

void add_cluster(CLI::App& app, int& exit_code) {
  CLI::App* const cluster = app.add_subcommand("cluster", command_summary("cluster"));
  const auto to = std::make_shared<Cluster>();
  cluster->require_subcommand(0, 1);
  cluster->callback([cluster, to, &exit_code] {
    if (cluster->get_subcommands().empty()) exit_code = cluster_status(to->options);
  });
  add_looks(*cluster, to, exit_code);
  add_changes(*cluster, to, exit_code);
  add_settings(*cluster, to, exit_code);
}

}  // namespace bookstore::cli
