#include "postgres/connect.h"

#include <libpq-fe.h>
#include <poll.h>

#include <algorithm>
#include <charconv>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <thread>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "base/check.h"
#include "base/file.h"
#include "base/status.h"
#include "postgres/connection_budget.h"

namespace bookstore::postgres {
namespace {

// After the first writable server is found, how long to wait for the others.
constexpr base::DurationMs kOtherServersWaitMs = 100;

constexpr size_t kLookupsPerServerMax = 64;
constexpr base::DurationMs kLookupPollMs = 5;

// Each promotion of a standby starts a new timeline, whose ID is the prefix of the WAL file name.
constexpr char kTimeline[] = "SELECT left(pg_walfile_name(pg_current_wal_insert_lsn()), 8)";

using OwnedConnection = std::unique_ptr<PGconn, void (*)(PGconn*)>;
using Settings = std::vector<std::pair<std::string, std::string>>;

// The file of use_password_file(). Thread-safe.
class PasswordFile {
 public:
  absl::Status use(const std::filesystem::path& path) {
    const auto password = read(path);
    if (!password.ok()) return password.status();
    const std::lock_guard lock(mutex_);
    path_ = path;
    last_ = *password;
    return absl::OkStatus();
  }

  // Returns the current password, the last one if the file is unusable, or "" without a file.
  std::string password() {
    const std::lock_guard lock(mutex_);
    if (!path_.empty()) last_ = read(path_).value_or(last_);
    return last_;
  }

 private:
  static absl::StatusOr<std::string> read(const std::filesystem::path& path) {
    const auto text = base::read_file(path, 4'096);
    if (!text.ok()) return text.status();
    std::string line = text->substr(0, text->find_first_of("\r\n"));
    if (!line.empty()) return line;
    return absl::InvalidArgumentError(path.string() +
                                      " is empty; put the database password on its first line");
  }

  std::mutex mutex_;  // Guards the members below.
  std::filesystem::path path_;
  std::string last_;
};

PasswordFile& password_file() {
  static auto* const file = new PasswordFile;  // Never destroyed.
  return *file;
}

std::string element(const std::string& list, size_t index) {
  const std::vector<std::string> all = absl::StrSplit(list, ',');
  return all.size() == 1 ? all[0] : index < all.size() ? all[index] : "";
}

// If `conninfo` cannot be parsed, it is passed on unchanged so that libpq handles it.
Settings settings_of(const std::string& conninfo) {
  const std::unique_ptr<PQconninfoOption, void (*)(PQconninfoOption*)> options(
      PQconninfoParse(conninfo.c_str(), nullptr), PQconninfoFree);
  if (options == nullptr) return {{"dbname", conninfo}};
  Settings given;
  for (const PQconninfoOption* option = options.get(); option->keyword != nullptr; ++option) {
    if (option->val != nullptr) given.emplace_back(option->keyword, option->val);
  }
  return given;
}

void append_option(std::string& conninfo, const std::string& keyword, const std::string& value) {
  absl::StrAppend(&conninfo, conninfo.empty() ? "" : " ", keyword, "='",
                  absl::StrReplaceAll(value, {{"\\", "\\\\"}, {"'", "\\'"}}), "'");
}

// Splits `conninfo` into settings per server.
std::vector<Settings> servers_of(const std::string& conninfo) {
  const Settings given = settings_of(conninfo);
  size_t servers = 1;
  for (const auto& [key, list] : given) {
    if (key.starts_with("host"))
      servers = std::max<size_t>(servers, 1 + std::count(list.begin(), list.end(), ','));
  }
  std::vector<Settings> each(servers, given);
  for (size_t server = 0; server < servers; ++server) {
    for (auto& [key, value] : each[server]) {
      if (key == "host" || key == "hostaddr" || key == "port") value = element(value, server);
    }
  }
  return each;
}

OwnedConnection start(const Settings& settings) {
  // Defaults for all connections; values from `conninfo` come later and override them. TCP
  // keepalives detect a dead server on a connection that is idle for hours, such as a listener's.
  std::vector<const char*> keys = {"application_name",    "client_encoding",
                                   "tcp_user_timeout",    "keepalives_idle",
                                   "keepalives_interval", "target_session_attrs"};
  std::vector<const char*> values = {"bookstore", "UTF8", "5000", "5", "2", "read-write"};
  const std::string password = password_file().password();  // libpq ignores an empty value
  keys.push_back("password");
  values.push_back(password.c_str());
  for (const auto& [key, value] : settings) {
    keys.push_back(key.c_str());
    values.push_back(value.c_str());
  }
  keys.push_back(nullptr);
  values.push_back(nullptr);
  PGconn* const connection = PQconnectStartParams(keys.data(), values.data(), /*expand_dbname=*/1);
  BOOKSTORE_CHECK(connection != nullptr, "out of memory");
  return {connection, PQfinish};
}

bool may_need_dns(const Settings& settings) {
  return std::ranges::any_of(settings, [](const auto& setting) {
    const auto& [key, value] = setting;
    return key == "host" && !value.starts_with('/') && value != "localhost" &&
           value.find_first_not_of("0123456789.") != std::string::npos;
  });
}

// libpq calls getaddrinfo() in start(), which cannot be cancelled, so the thread is detached.
// Returns an invalid future if too many such threads are still running for this server.
std::future<OwnedConnection> start_in_background(const Settings& settings) {
  struct Lookups {
    std::mutex mutex;
    std::multiset<Settings> running;
  };
  static auto* const lookups = new Lookups;  // Never destroyed.
  const std::lock_guard lock(lookups->mutex);
  if (lookups->running.count(settings) >= kLookupsPerServerMax) return {};
  std::packaged_task<OwnedConnection()> task([entry = lookups->running.insert(settings)] {
    OwnedConnection connection = start(*entry);
    const std::lock_guard finished(lookups->mutex);
    lookups->running.erase(entry);
    return connection;
  });
  auto started = task.get_future();
  std::thread(std::move(task)).detach();
  return started;
}

// A non-blocking connection attempt to one server. If there are several servers, it also queries
// the server's timeline.
class Candidate {
 public:
  Candidate(const Settings& settings, bool only_server) : only_server_(only_server) {
    if (!may_need_dns(settings)) {
      adopt(start(settings));
      return;
    }
    started_ = start_in_background(settings);
    if (!started_.valid()) fail("DNS has not answered the earlier lookups of the host name");
  }

  bool open() const { return state_ == State::kOpen; }
  bool resolving() const { return state_ == State::kResolving; }
  bool pending() const { return state_ != State::kOpen && state_ != State::kFailed; }
  bool is_standby() const { return is_on("in_hot_standby"); }
  bool is_read_only() const { return is_on("default_transaction_read_only"); }
  uint32_t timeline() const { return timeline_; }
  void fail(std::string message) {
    state_ = State::kFailed;
    error_ = std::move(message);
  }
  std::string error() const {
    return error_.empty() ? connection_message(connection_.get()) : error_;
  }
  PGconn* release() { return connection_.release(); }
  pollfd poll_entry() const {
    return {.fd = PQsocket(connection_.get()),
            .events = static_cast<short>(reading_ ? POLLIN : POLLOUT),
            .revents = 0};
  }

  void advance() {
    if (resolving()) {
      if (started_.wait_for(std::chrono::seconds(0)) == std::future_status::ready)
        adopt(started_.get());
      return;
    }
    if (state_ == State::kQueryingTimeline) return read_timeline();
    const PostgresPollingStatusType next = PQconnectPoll(connection_.get());
    reading_ = next == PGRES_POLLING_READING;
    if (next == PGRES_POLLING_FAILED) state_ = State::kFailed;
    if (next != PGRES_POLLING_OK) return;
    if (only_server_) {
      state_ = State::kOpen;
      return;
    }
    // The query is small enough for a new socket's buffer, so no flush is needed.
    reading_ = true;
    state_ =
        PQsendQuery(connection_.get(), kTimeline) == 1 ? State::kQueryingTimeline : State::kFailed;
  }

 private:
  enum class State { kResolving, kConnecting, kQueryingTimeline, kOpen, kFailed };

  void adopt(OwnedConnection connection) {
    connection_ = std::move(connection);
    state_ = PQstatus(connection_.get()) == CONNECTION_BAD ? State::kFailed : State::kConnecting;
  }

  bool is_on(const char* parameter) const {
    const char* const value = PQparameterStatus(connection_.get(), parameter);
    return value != nullptr && std::string_view(value) == "on";
  }

  void read_timeline() {
    if (PQconsumeInput(connection_.get()) == 0) {
      state_ = State::kFailed;
      return;
    }
    while (PQisBusy(connection_.get()) == 0) {
      const std::unique_ptr<PGresult, void (*)(PGresult*)> result(PQgetResult(connection_.get()),
                                                                  PQclear);
      if (result == nullptr) {
        state_ = timeline_ > 0 ? State::kOpen : State::kFailed;
        return;
      }
      if (PQresultStatus(result.get()) != PGRES_TUPLES_OK) continue;
      const std::string_view text = PQgetvalue(result.get(), 0, 0);
      std::from_chars(text.data(), text.data() + text.size(), timeline_, 16);
    }
  }

  std::future<OwnedConnection> started_;
  OwnedConnection connection_{nullptr, PQfinish};  // Null while resolving, which libpq accepts.
  bool only_server_;
  State state_ = State::kResolving;
  bool reading_ = false;
  uint32_t timeline_ = 0;
  std::string error_;
};

// The highest timeline that this process has seen for each conninfo. Thread-safe.
class Timelines {
 public:
  // Records `timeline`. Returns false if a higher one was seen before.
  bool admit(const std::string& conninfo, uint32_t timeline) {
    const std::lock_guard lock(mutex_);
    uint32_t& newest = newest_[conninfo];
    newest = std::max(newest, timeline);
    return timeline == newest;
  }

 private:
  std::mutex mutex_;  // Guards newest_.
  std::map<std::string, uint32_t> newest_;
};

Timelines& timelines() {
  static auto* const all = new Timelines;  // Never destroyed.
  return *all;
}

// Waits for socket activity and advances the affected candidates. Returns false at the deadline.
bool wait_for_any(std::vector<Candidate>& candidates, const base::Clock& clock,
                  base::Deadline deadline) {
  std::vector<pollfd> sockets;
  std::vector<Candidate*> pending;
  for (Candidate& candidate : candidates) {
    if (!candidate.pending()) continue;
    sockets.push_back(candidate.poll_entry());
    pending.push_back(&candidate);
  }
  const bool resolving = std::ranges::any_of(candidates, &Candidate::resolving);
  const base::DurationMs wait_ms =
      std::min(deadline.remaining_ms(clock), resolving ? kLookupPollMs : 60'000);
  const int ready = poll(sockets.data(), sockets.size(), static_cast<int>(wait_ms));
  for (size_t i = 0; i < sockets.size(); ++i) {
    if (sockets[i].revents != 0 || pending[i]->resolving()) pending[i]->advance();
  }
  return ready != 0 || !deadline.passed(clock);
}

Candidate* newest_open(std::vector<Candidate>& candidates) {
  Candidate* best = nullptr;
  for (Candidate& candidate : candidates) {
    if (!candidate.open()) continue;
    if (best == nullptr || candidate.timeline() > best->timeline()) best = &candidate;
  }
  return best;
}

bool any_pending(const std::vector<Candidate>& candidates) {
  return std::any_of(candidates.begin(), candidates.end(),
                     [](const Candidate& candidate) { return candidate.pending(); });
}

absl::Status no_primary_error(const std::vector<Candidate>& candidates) {
  std::string reasons;
  for (const Candidate& candidate : candidates) {
    if (candidate.pending()) continue;
    absl::StrAppend(&reasons, reasons.empty() ? "" : "; ", candidate.error());
  }
  if (any_pending(candidates))
    absl::StrAppend(&reasons, reasons.empty() ? "" : "; ", "no connection within the deadline");
  if (std::ranges::any_of(candidates, &Candidate::resolving)) reasons += "; DNS has not answered";
  // A primary that is only full or read-only must not be replaced.
  const bool primary_runs = is_connection_limit(absl::UnavailableError(reasons)) ||
                            std::ranges::any_of(candidates, [](const Candidate& one) {
                              return one.is_read_only() && !one.is_standby();
                            });
  if (!primary_runs && std::ranges::any_of(candidates, &Candidate::is_standby)) {
    reasons =
        "only a standby is reachable: restart the primary, or make sure that it stays down and "
        "promote the standby (docs/deployment.md); " +
        reasons;
  } else if (std::ranges::any_of(candidates, &Candidate::is_read_only)) {
    reasons +=
        "; turn default_transaction_read_only off for the server, the database and the role. A "
        "managed service turns it on when its disk is full";
  }
  return absl::UnavailableError("database: " + reasons);
}

}  // namespace

std::string one_line(const char* message) {
  std::string text = message;
  while (!text.empty() && text.back() == '\n') text.pop_back();
  std::replace(text.begin(), text.end(), '\n', ' ');
  return text.empty() ? "connection lost" : text;
}

std::string connection_message(const pg_conn* connection) {
  return one_line(PQerrorMessage(connection));
}

absl::Status use_password_file(const std::filesystem::path& path) {
  return password_file().use(path);
}

absl::Status check_conninfo(const std::string& conninfo) {
  const bool is_url = conninfo.find("://") != std::string::npos;
  if (!is_url && conninfo.find('=') == std::string::npos) return absl::OkStatus();  // only a name
  const std::unique_ptr<PQconninfoOption, void (*)(PQconninfoOption*)> options(
      PQconninfoParse(conninfo.c_str(), nullptr), PQconninfoFree);
  bool valid = options != nullptr;
  // An unescaped '@' or '/' in a URL's password moves a part of it into one of these settings.
  for (const PQconninfoOption* option = options.get(); valid && option->keyword; ++option) {
    if (option->val == nullptr || !is_url) continue;
    const std::string_view key = option->keyword, value = option->val;
    if (key == "port") valid = value.find_first_not_of("0123456789,") == value.npos;
    if ((key == "host" && !value.starts_with('/')) || key == "dbname")
      valid = value.find('@', 1) == value.npos;
  }
  if (valid) return absl::OkStatus();
  return absl::InvalidArgumentError(
      "the database URL is malformed; write postgresql://USER@HOST:PORT/NAME?OPTION=VALUE, and "
      "percent-encode a password or put it in --database-password-file");
}

bool has_multiple_hosts(const std::string& conninfo) {
  return servers_of(conninfo).size() > 1;
}

std::string option_of(const std::string& conninfo, const std::string& keyword) {
  for (const auto& [key, value] : settings_of(conninfo)) {
    if (key == keyword) return value;
  }
  return "";
}

std::string with_option(const std::string& conninfo, const std::string& keyword,
                        const std::string& value) {
  std::string changed;
  for (const auto& [key, given] : settings_of(conninfo)) {
    if (key != keyword) append_option(changed, key, given);
  }
  append_option(changed, keyword, value);
  return changed;
}

SplitConninfo split_password(const std::string& conninfo) {
  const std::unique_ptr<PQconninfoOption, void (*)(PQconninfoOption*)> options(
      PQconninfoParse(conninfo.c_str(), nullptr), PQconninfoFree);
  if (options == nullptr) return {conninfo, ""};
  SplitConninfo split{.password = password_file().password()};
  for (const PQconninfoOption* option = options.get(); option->keyword != nullptr; ++option) {
    if (option->val == nullptr) continue;
    if (std::string_view(option->keyword) == "password") {
      split.password = option->val;
    } else {
      append_option(split.conninfo, option->keyword, option->val);
    }
  }
  return split;
}

absl::StatusOr<pg_conn*> connect_to_primary(const std::string& conninfo, const base::Clock& clock,
                                            base::Deadline deadline) {
  BOOKSTORE_RETURN_IF_ERROR(check_conninfo(conninfo));
  const std::vector<Settings> servers = servers_of(conninfo);
  std::vector<Candidate> candidates;
  candidates.reserve(servers.size());
  for (const Settings& server : servers) candidates.emplace_back(server, servers.size() == 1);
  std::optional<base::Deadline> others_deadline;
  while (any_pending(candidates)) {
    // A slow lookup must not let a former primary win.
    if (!others_deadline && newest_open(candidates) != nullptr &&
        std::ranges::none_of(candidates, &Candidate::resolving)) {
      others_deadline = deadline.at_most(clock, kOtherServersWaitMs);
    }
    if (!wait_for_any(candidates, clock, others_deadline.value_or(deadline))) break;
  }
  Candidate* const best = newest_open(candidates);
  if (best == nullptr) return no_primary_error(candidates);
  if (servers.size() > 1 && !timelines().admit(conninfo, best->timeline())) {
    best->fail(
        "the only writable server is a former primary: another was promoted since. If it "
        "was upgraded or moved instead, restart this process");
    return no_primary_error(candidates);
  }
  return best->release();
}

PasswordTest test_password(const std::string& conninfo, const base::Clock& clock,
                           base::Deadline deadline) {
  const auto login = connect_to_primary(conninfo, clock, deadline);
  if (!login.ok()) {
    // libpq reports no SQLSTATE for a failed login.
    return absl::StrContains(login.status().message(), "password authentication failed")
               ? PasswordTest::kRejected
               : PasswordTest::kUnknown;
  }
  const bool used = PQconnectionUsedPassword(*login) != 0;
  PQfinish(*login);
  return used ? PasswordTest::kAccepted : PasswordTest::kUnknown;
}

}  // namespace bookstore::postgres
