#include "platform/state/original_folder.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <cstdio>

#include "absl/strings/str_cat.h"
#include "base/file.h"
#include "base/status.h"
#include "platform/config/config_file.h"
#include "platform/state/endpoints.h"

namespace bookstore::platform {
namespace {

// Returns what the location file contains if the folder is the original.
std::string expected_location(const StateDir& state) {
  struct statx file {};
  statx(AT_FDCWD, state.location_file().c_str(), 0, STATX_INO | STATX_BTIME, &file);
  // Inode numbers are reused, and some file systems have no creation time.
  if ((file.stx_mask & STATX_BTIME) == 0) file.stx_btime = {};
  return absl::StrCat(state.path().string(), "\n", file.stx_ino, " ", file.stx_btime.tv_sec, " ",
                      file.stx_btime.tv_nsec, "\n");
}

// Returns the path of the original, or nullopt if this folder is the original or is new.
std::optional<std::filesystem::path> original_path(const StateDir& state, const Endpoints& last) {
  const std::string recorded = base::read_file(state.location_file()).value_or("");
  if (recorded == expected_location(state)) return std::nullopt;
  if (!recorded.empty()) return recorded.substr(0, recorded.find('\n'));
  // The location file is lost, or a crash has left it empty.
  std::filesystem::path folder = std::filesystem::path(last.key_file).parent_path();
  if (folder.empty() || folder == state.path()) return std::nullopt;
  return folder;
}

// Returns the target of the link `postgres`, or "" if it is not a link.
std::string linked_database(const StateDir& state) {
  std::error_code error;
  if (!std::filesystem::is_symlink(state.database(), error)) return "";
  return StateDir(state.path() / std::filesystem::read_symlink(state.database(), error)).path();
}

absl::Status check_shared_database(const StateDir& state, const StateDir& original,
                                   const std::string& shared_url, bool moved) {
  const std::string linked = linked_database(state);
  if (linked.empty() && shared_url.empty()) return absl::OkStatus();
  const std::string database =
      linked.empty() ? "the external database" : "the database in " + linked;
  const bool original_exists =
      original.path() != state.path() &&
      (linked.empty()
           ? read_endpoints(original.endpoints()).value_or(Endpoints{}).database == shared_url
           : linked_database(original) == linked);
  if (original_exists)
    return absl::FailedPreconditionError(absl::StrCat(
        state.path().string(), " is a copy of ", original.path().string(),
        " and contains no database: it refers to ", database,
        ", which the original uses. To copy a shop, run './bookstore backup' on the original and "
        "'./bookstore restore' with an empty --state"));
  if (moved) return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat(
      state.path().string(), " was copied or moved from ", original.path().string(),
      " and contains no database: it refers to ", database,
      ". If no other folder or machine uses that database, run './bookstore up --moved' once. To "
      "start from a backup instead, run './bookstore restore' with an empty --state"));
}

}  // namespace

absl::Status check_original_folder(const StateDir& state, const std::string& external_url,
                                   bool moved) {
  std::error_code ignored;
  if (std::filesystem::exists(state.restore_marker(), ignored))
    return absl::FailedPreconditionError(
        absl::StrCat("a restore into ", state.path().string(),
                     " did not finish; run './bookstore restore' again, or remove ",
                     state.restore_marker().string(), " to abandon it"));
  Endpoints last = read_endpoints(state.endpoints()).value_or(Endpoints{});
  if (const auto original = original_path(state, last)) {
    const bool same_url = last.database_is_external && last.database == external_url;
    BOOKSTORE_RETURN_IF_ERROR(
        check_shared_database(state, StateDir(*original), same_url ? external_url : "", moved));
    // The caller has chosen another database, but may fail before it records that choice.
    if (last.database_is_external && !same_url) {
      BOOKSTORE_RETURN_IF_ERROR(store_database(state, external_url));
      last.database = external_url;
      last.database_is_external = !external_url.empty();
      BOOKSTORE_RETURN_IF_ERROR(write_endpoints(state.endpoints(), last));
    }
  }
  return mark_as_original(state);
}

absl::Status mark_as_original(const StateDir& state) {
  const std::filesystem::path path = state.location_file();
  if (base::read_file(path).value_or("") == expected_location(state)) return absl::OkStatus();
  // The contents depend on the inode, so the file is replaced first and then written in place.
  BOOKSTORE_RETURN_IF_ERROR(base::write_file(path, ""));
  const Fd file(open(path.c_str(), O_WRONLY | O_CLOEXEC));
  if (dprintf(file.get(), "%s", expected_location(state).c_str()) < 0 || fsync(file.get()) != 0)
    return base::file_error("cannot write", path);
  return absl::OkStatus();
}

}  // namespace bookstore::platform
