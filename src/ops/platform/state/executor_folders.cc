#include "platform/state/executor_folders.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/file.h"

namespace bookstore::platform {

std::vector<ExecutorFolder> find_executor_folders(const StateDir& state) {
  std::vector<ExecutorFolder> folders;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(state.path(), ignored)) {
    const std::filesystem::path& path = entry.path();
    const auto has_file = [&](std::string_view prefix) {
      return std::any_of(
          std::filesystem::directory_iterator(path, ignored), {},
          [&](const auto& file) { return file.path().filename().string().starts_with(prefix); });
    };
    const bool replaced = path.extension().string().starts_with(".replaced-");
    if (!path.filename().string().starts_with("executor") || (path.has_extension() && !replaced))
      continue;
    const bool has_snapshot = has_file("snapshot");
    if (!has_snapshot && !has_file("wal-")) continue;
    // The file starts with "cluster=ID "; see order_executor/member/identity.cc.
    // The executor's user owns the folder, so a link in it is not trusted.
    const bool regular = is_regular_file(symlink_status(path / "identity", ignored));
    const std::string identity = regular ? base::read_file(path / "identity").value_or("") : "";
    const std::string field = identity.substr(0, identity.find(' '));
    // Every log begins with a snapshot. An outdated log is also marked as lost, but is readable.
    const bool has_log = has_snapshot || identity.find(" log=lost") == std::string::npos;
    folders.push_back({path, field.substr(field.find('=') + 1), has_log, replaced});
  }
  std::ranges::sort(folders, {}, &ExecutorFolder::path);
  return folders;
}

absl::Status check_no_executor_logs(const StateDir& state, const std::string& problem) {
  const auto in_use = [](const ExecutorFolder& one) { return one.has_log && !one.replaced; };
  if (std::ranges::none_of(find_executor_folders(state), in_use)) return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat(
      problem, ", but ", state.path().string(),
      " has the executor logs of an existing shop. Put the shop's database back, select it with "
      "--database, or run './bookstore restore --take-over'. To start an empty shop instead, "
      "choose another "
      "--state or move the executor* folders out of this one"));
}

}  // namespace bookstore::platform
