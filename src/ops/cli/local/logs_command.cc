#include <fcntl.h>
#include <poll.h>
#include <sys/inotify.h>
#include <sys/stat.h>

#include <array>

#include "base/file.h"
#include "base/status.h"
#include "cli/commands.h"
#include "platform/os/fd.h"
#include "platform/state/endpoints.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

// The advice if there is no state folder.
constexpr char kLogsAlternative[] =
    "use 'kubectl logs', 'docker compose logs' or 'journalctl', or 'bookstore logs --why ORDER "
    "--url URL'";

struct LogsOptions {
  std::string service;  // if empty, all services
  bool follow = false;
  int lines = 200;  // number of most recent lines to print
  std::string order_id;
};

// Returns the last `lines` lines of `text`.
std::string_view tail(std::string_view text, int lines) {
  size_t start = text.size();
  for (int line = 0; line <= lines && start != std::string_view::npos; ++line)
    start = start == 0 ? std::string_view::npos : text.rfind('\n', start - 1);
  return start == std::string_view::npos ? text : text.substr(start + 1);
}

// Prints the data appended to a file after `offset`, and follows the file across log rotation.
class Follower {
 public:
  Follower(std::filesystem::path path, off_t offset)
      : path_(std::move(path)), file_(open(path_.c_str(), O_RDONLY | O_CLOEXEC)), offset_(offset) {}

  void print_new() {
    print_rest();
    struct stat now {};
    struct stat opened {};
    if (stat(path_.c_str(), &now) != 0) return;
    if (file_.open() && fstat(file_.get(), &opened) == 0 && opened.st_ino == now.st_ino) return;
    file_ = platform::Fd(open(path_.c_str(), O_RDONLY | O_CLOEXEC));
    offset_ = 0;
    print_rest();
  }

 private:
  void print_rest() {
    std::array<char, 16 * 1024> buffer;
    for (;;) {
      const ssize_t size = pread(file_.get(), buffer.data(), buffer.size(), offset_);
      if (size <= 0) break;
      std::fwrite(buffer.data(), 1, static_cast<size_t>(size), stdout);
      offset_ += size;
    }
    std::fflush(stdout);
  }

  const std::filesystem::path path_;
  platform::Fd file_;
  off_t offset_;
};

int follow(const std::filesystem::path& path, off_t offset) {
  const platform::Fd watch(inotify_init1(IN_CLOEXEC | IN_NONBLOCK));
  if (!watch.open() || inotify_add_watch(watch.get(), path.parent_path().c_str(),
                                         IN_MODIFY | IN_CREATE | IN_MOVED_TO) < 0)
    return terminal::fail("cannot watch " + path.parent_path().string());
  Follower follower(path, offset);
  std::array<char, 4096> events;
  for (;;) {
    follower.print_new();
    if (std::ferror(stdout) != 0) return 0;  // stdout was closed
    pollfd changed{watch.get(), POLLIN, 0};
    poll(&changed, 1, -1);
    while (read(watch.get(), events.data(), events.size()) > 0) {
    }
  }
}

// Prints the end of a log. With `follow`, then streams new lines until interrupted.
Outcome logs(const Shop& shop, const LogsOptions& options) {
  const platform::StateDir state(shop.state);
  if (std::error_code ignored; !std::filesystem::exists(state.path(), ignored))
    return shop.local(kLogsAlternative).status();
  const std::string name = options.service.empty() ? "platform" : options.service;
  // With several instances, a log with the bare service name would be left from an earlier run.
  if (const auto now = shop.local();
      now.ok() &&
      (now->grpc.contains(name + "-1") || (name == "orchestrator" && now->orchestrators > 1)))
    return terminal::fail("'" + name + "' has several instances; specify " + name + "-1, " + name +
                          "-2 …");
  const std::filesystem::path path = state.logs() / (name + ".log");
  const auto text = base::read_file(path);
  if (!text.ok())
    return terminal::fail("no log for '" + name + "' in " + state.logs().string() +
                          "; './bookstore status' lists the services");
  const std::string_view shown = tail(*text, options.lines);
  std::fwrite(shown.data(), 1, shown.size(), stdout);
  std::fflush(stdout);
  return options.follow ? follow(path, static_cast<off_t>(text->size())) : 0;
}

}  // namespace

void add_logs(CommandLine& line) {
  auto& options = line.make<LogsOptions>();
  CLI::App* const command = line.add("logs", kUsesApi, [&](Shop& shop) {
    if (line.has_option("why")) return explain_order(shop, options.order_id);
    if (line.has_option("url")) throw CLI::RequiresError("--url", "--why");
    if (line.has_option("token-file")) throw CLI::RequiresError("--token-file", "--why");
    shop.url.clear();  // BOOKSTORE_URL does not apply to log files.
    return logs(shop, options);
  });
  command->add_option("service", options.service,
                      "show only this service (see 'status' for names)");
  command->add_flag("-f,--follow", options.follow, "stream new lines until Ctrl-C");
  command->add_option("-n,--lines", options.lines, "number of recent lines to show")
      ->capture_default_str()
      ->check(CLI::Range(0, 1'000'000));
  auto* const why =
      command->add_option("--why", options.order_id, "explain the outcome of one order")
          ->type_name("ORDER")
          ->excludes("service")
          ->excludes("--follow");
  command->get_option("--json")->needs(why);
  command->footer(
      "--why traces one order across all services. It lists the order's events in causal order,\n"
      "with the warnings and outages that occurred while the order was in flight. See\n"
      "docs/failure-model.md for how to respond to each log event.\n"
      "--url works only with --why, and shows the order's events without the services' logs.");
}

}  // namespace bookstore::cli
