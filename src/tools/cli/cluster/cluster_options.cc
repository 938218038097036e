#include "cli/cluster/cluster_options.h"

#include <CLI/CLI.hpp>
#include <memory>

#include "absl/strings/numbers.h"
#include "cli/cluster/cluster_command.h"
#include "cli/command_summary.h"
#include "platform/state/address.h"

namespace bookstore::cli {
namespace {

// Parsed arguments, shared by the subcommand callbacks.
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
  return absl::SimpleAtoi(text, &number) && number > 0 ? "" : "must be a member id, such as 4";
}

std::string address_error(const std::string& text) {
  const auto address = platform::parse_address(text);
  return address.ok() ? "" : std::string(address.status().message());
}

CLI::App* add_command(CLI::App& cluster, const ClusterPtr& to, const std::string& name,
                      const std::string& purpose) {
  CLI::App* const command = cluster.add_subcommand(name, purpose);
  command->add_option("--state", to->options.state, "state folder of a local platform")
      ->capture_default_str()
      ->type_name("DIR");
  command->add_option("--members", to->options.members, "remote members (one is sufficient)")
      ->delimiter(',')
      ->type_name("HOST:PORT,…");
  command
      ->add_option("--certificates", to->options.certificates,
                   "folder with ca.pem and operator.pem, for remote members")
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_flag("--plaintext", to->options.plaintext, "connect without TLS");
  return command;
}

void add_member(CLI::App& command, uint64_t& id, const std::string& name,
                const std::string& purpose) {
  command.add_option(name, id, purpose)
      ->required()
      ->check(CLI::Validator(member_error, ""))
      ->type_name("ID");
}

void add_address(CLI::App& command, const ClusterPtr& to) {
  command.add_option("address", to->address, "listen address of the new member")
      ->required()
      ->check(CLI::Validator(address_error, ""))
      ->type_name("HOST:PORT");
}

void add_looks(CLI::App& cluster, const ClusterPtr& to, int& exit_code) {
  CLI::App* const status =
      add_command(cluster, to, "status", "Show the members, the leader and replication lag");
  status->add_flag("--json", to->options.as_json, "print JSON");
  status->callback([to, &exit_code] { exit_code = cluster_status(to->options); });
  status->footer("'lag' is the number of log entries by which a member trails the leader.");
  CLI::App* const why = add_command(
      cluster, to, "why", "Diagnose problems, such as why orders are not accepted");
  why->callback([to, &exit_code] { exit_code = cluster_why(to->options); });
}

void add_changes(CLI::App& cluster, const ClusterPtr& to, int& exit_code) {
  CLI::App* const add = add_command(cluster, to, "add", "Add a member to the cluster");
  add_member(*add, to->id, "member", "id of the new member; must never have been used");
  add_address(*add, to);
  add->callback([to, &exit_code] { exit_code = cluster_add(to->options, to->id, to->address); });
  add->footer(
      "First start the new member with an empty data folder:\n"
      "  order_executor --member ID --join --cluster NAME\n"
      "'cluster status' shows the cluster's NAME. The member becomes a voter once it has caught up.");
  CLI::App* const remove = add_command(cluster, to, "remove", "Remove a member from the cluster");
  add_member(*remove, to->id, "member", "id of the member to remove");
  remove->callback([to, &exit_code] { exit_code = cluster_remove(to->options, to->id); });
  remove->footer("Rejected if the remaining members would not have a healthy quorum.");
  CLI::App* const replace =
      add_command(cluster, to, "replace", "Add a new member, then remove an old one");
  add_member(*replace, to->old_id, "old", "id of the member to remove");
  add_member(*replace, to->id, "member", "id of the new member");
  add_address(*replace, to);
  replace->callback([to, &exit_code] {
    exit_code = cluster_replace(to->options, to->old_id, to->id, to->address);
  });
  CLI::App* const transfer =
      add_command(cluster, to, "transfer", "Transfer leadership, e.g. before stopping the leader");
  add_member(*transfer, to->id, "member", "id of the new leader");
  transfer->callback([to, &exit_code] { exit_code = cluster_transfer(to->options, to->id); });
}

void add_settings(CLI::App& cluster, const ClusterPtr& to, int& exit_code) {
  CLI::App* const settings =
      add_command(cluster, to, "settings", "Show or change the queue settings at runtime");
  CLI::Option* const queue =
      settings->add_option("--queue-capacity", to->queue, "maximum queued orders")
          ->check(CLI::Range(1, 1'000'000));
  CLI::Option* const executing =
      settings->add_option("--executing", to->executing, "maximum concurrently executing orders")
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
