#include "platform/backup/saved_files.h"

#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>

#include <algorithm>
#include <set>

#include "absl/strings/str_format.h"
#include "base/bytes.h"
#include "base/file.h"
#include "base/status.h"
#include "configuration/option_table.h"
#include "crypto/aead.h"
#include "crypto/hash.h"
#include "keys/platform_key.h"
#include "platform/config/config_file.h"
#include "postgres/decode.h"

namespace bookstore::platform {
namespace {

namespace fs = std::filesystem;

constexpr size_t kSavedBytesMax = size_t{32} << 20;
constexpr char kSavedConfig[] = "bookstore.toml";
// As in shop/settings/settings_file.cc.
constexpr std::string_view kLogoNames[] = {"logo.svg", "logo.png", "logo.jpg", "logo.webp"};

constexpr char kCreateSavedFiles[] =
    "CREATE TABLE IF NOT EXISTS public.bookstore_files ("
    " only_row boolean PRIMARY KEY DEFAULT true CHECK (only_row), encrypted bytea NOT NULL)";
constexpr postgres::Statement kStoreSavedFiles{
    "INSERT INTO public.bookstore_files (encrypted) VALUES ($1) "
    "ON CONFLICT (only_row) DO UPDATE SET encrypted = $1"};
constexpr postgres::Statement kLoadSavedFiles{"SELECT encrypted FROM public.bookstore_files"};

crypto::Secret saved_files_key(const std::string& passphrase) {
  return crypto::hkdf_sha256(passphrase, "bookstore", "saved files", crypto::kSha256Size);
}

// Keeps the first error.
class FileCollector {
 public:
  void add(const std::string& name, const fs::path& file) {
    auto text = base::read_file(file, remaining_bytes_);
    error_.Update(text.status());
    if (!text.ok()) return;
    remaining_bytes_ -= text->size();
    files_[name] = *std::move(text);
  }

  // An editor may remove a file at any time, and reading a pipe could block.
  void add_if_present(const std::string& name, const fs::path& file) {
    std::error_code ignored;
    if (fs::is_regular_file(file, ignored)) add(name, file);
  }

  void add_folder(const fs::path& name, const fs::path& folder) {
    std::error_code error;
    for (fs::recursive_directory_iterator entry(folder, error), end; entry != end;
         entry.increment(error)) {
      if (entry->path().filename().string().starts_with('.'))
        entry.disable_recursion_pending();
      else
        add_if_present(name / entry->path().lexically_relative(folder), entry->path());
    }
    if (error) error_.Update(absl::UnavailableError(folder.string() + ": " + error.message()));
  }

  // Adds the legal pages, which are named PAGE.LANGUAGE.md, and the logo.
  void add_shop_files(const fs::path& name, const fs::path& folder) {
    std::error_code error;
    for (fs::directory_iterator entry(folder, error), end; entry != end; entry.increment(error)) {
      const fs::path& file = entry->path();
      const bool is_logo = std::ranges::count(kLogoNames, file.filename().string()) > 0;
      if (is_logo || (file.extension() == ".md" && file.stem().has_extension()))
        add_if_present(name / file.filename(), file);
    }
  }

  absl::StatusOr<SavedFiles> take() {
    BOOKSTORE_RETURN_IF_ERROR(error_);
    return std::move(files_);
  }

 private:
  SavedFiles files_;
  size_t remaining_bytes_ = kSavedBytesMax;
  absl::Status error_;
};

// Returns "USER:GROUP" by name, because the ids differ on another machine. An id without a name
// becomes root.
std::string owner_names(const struct stat& status) {
  std::string buffer(size_t{64} << 10, '\0');
  passwd user_entry{}, *user = nullptr;
  getpwuid_r(status.st_uid, &user_entry, buffer.data(), buffer.size(), &user);
  const std::string user_name = user != nullptr ? user->pw_name : "root";
  group group_entry{}, *found = nullptr;
  getgrgid_r(status.st_gid, &group_entry, buffer.data(), buffer.size(), &found);
  return user_name + ":" + (found != nullptr ? found->gr_name : "root");
}

// Returns "MODE USER:GROUP PATH" and a NUL for each file under etc/ and each of its folders.
std::string list_permissions(const SavedFiles& files, const fs::path& folder) {
  std::set<fs::path> paths;
  for (const auto& [name, text] : files) {
    if (!name.starts_with("etc/")) continue;
    for (fs::path path = name; !path.empty(); path = path.parent_path())
      paths.insert(path.lexically_relative("etc"));
  }
  std::string list;
  for (const fs::path& path : paths) {
    struct stat status {};
    if (stat((folder / path).c_str(), &status) != 0) continue;
    absl::StrAppendFormat(&list, "%o %s %s%c", status.st_mode & 0777, owner_names(status),
                          path.string(), '\0');
  }
  return list;
}

// Returns the relative path of the copy of the option's file or folder, or "" for other options.
fs::path saved_path(const std::string& option, const std::vector<std::string>& values) {
  const configuration::TableOption* const row = find_setting(option);
  if (row == nullptr || !row->type.is_path() || values.empty()) return {};
  fs::path folder = fs::path("settings") / option;
  if (row->type.kind == process::OptionType::Kind::kFolder) return folder;
  return folder / fs::path(values.front()).filename();
}

// The services read these files under their own users. All others stay private.
constexpr std::string_view kPublicSettings[] = {"shop-settings", "templates", "failure-policy",
                                                "fraud.fraud-rules", "fraud.fraud-shadow-rules"};

bool is_public_setting(const fs::path& name) {
  return name.string().starts_with("settings/") &&
         std::ranges::count(kPublicSettings, std::next(name.begin())->string()) > 0;
}

absl::Status install_saved_file(const fs::path& name, const std::string& text, fs::path folder) {
  if (name.is_absolute() || std::ranges::count(name, "..") > 0)
    return absl::DataLossError("the backup names a file outside the state folder");
  std::error_code ignored;  // write_file() reports a missing folder
  for (const fs::path& part : name.parent_path()) {
    folder /= part;
    if (fs::create_directory(folder, ignored)) fs::permissions(folder, fs::perms(0755), ignored);
  }
  BOOKSTORE_RETURN_IF_ERROR(base::write_file(folder / name.filename(), text, {.mode = 0600}));
  if (is_public_setting(name)) fs::permissions(folder / name.filename(), fs::perms(0644), ignored);
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<SavedFiles> collect_state_files(const StateDir& state, const Settings& settings) {
  FileCollector collector;
  for (const fs::path& file :
       {state.fraud_key_file(), state.admin_token_file(), state.config_file()})
    collector.add(file.filename(), file);
  for (const auto& [option, values] : settings) {
    const fs::path name = saved_path(option, values);
    if (name.empty() || option.starts_with("backup-")) continue;
    const fs::path source = values.front();
    collector.add_if_present(name, source);
    // The other folders hold embedding models, which are too large.
    if (option == "templates") collector.add_folder(name, source);
    if (option == "shop-settings")
      collector.add_shop_files(name.parent_path(), fs::absolute(source).parent_path());
  }
  // A damaged key must not replace the saved one.
  BOOKSTORE_ASSIGN_OR_RETURN(const keys::PlatformKey key,
                             keys::load_platform_key(state.key_file(), keys::IfMissing::kFail));
  if (!keys::platform_key_is_in_environment()) collector.add("platform.key", state.key_file());
  BOOKSTORE_ASSIGN_OR_RETURN(SavedFiles files, collector.take());
  files.emplace("platform.key", key.to_text().reveal());
  return files;
}

absl::StatusOr<SavedFiles> collect_package_files(const fs::path& folder) {
  FileCollector collector;
  for (const fs::path name :
       {"orchestrator/platform.key", "orchestrator/admin.token", "fraud/fraud.key"})
    collector.add(name.filename(), folder / "secrets" / name);
  collector.add_folder("etc", folder);
  BOOKSTORE_ASSIGN_OR_RETURN(SavedFiles files, collector.take());
  if (!keys::PlatformKey::parse(files["platform.key"]))
    return absl::DataLossError("the platform key in " + folder.string() + " is damaged");
  files["etc.permissions"] = list_permissions(files, folder);
  return files;
}

absl::Status store_saved_files(postgres::Connection& server, const SavedFiles& files,
                               const std::string& passphrase, base::Deadline deadline) {
  base::ByteWriter writer;
  for (const auto& [name, text] : files) {
    writer.string(name);
    writer.string(text);
  }
  const postgres::Bytes encrypted{
      crypto::aead_encrypt(saved_files_key(passphrase), crypto::Secret(writer.take()))};
  BOOKSTORE_RETURN_IF_ERROR(server.run(kCreateSavedFiles, deadline));
  return server.query(kStoreSavedFiles, {encrypted}, deadline).status();
}

absl::StatusOr<SavedFiles> load_saved_files(postgres::Connection& server,
                                            const std::string& passphrase,
                                            base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto encrypted, postgres::one<std::string>(server.query(
                                                       kLoadSavedFiles, {}, deadline)));
  const auto plain = crypto::aead_decrypt(saved_files_key(passphrase), encrypted);
  if (!plain) return absl::DataLossError("the passphrase does not decrypt the keys in the backup");
  SavedFiles files;
  for (base::ByteReader reader(plain->reveal()); reader.ok() && !reader.finished();) {
    const std::string name = reader.string();
    files[name] = reader.string();
  }
  return files;
}

absl::Status install_saved_files(const SavedFiles& files, const StateDir& state) {
  for (const auto& [name, text] : files)
    if (name != kSavedConfig)
      BOOKSTORE_RETURN_IF_ERROR(install_saved_file(name, text, state.path()));
  if (!files.contains(kSavedConfig)) return absl::OkStatus();
  BOOKSTORE_ASSIGN_OR_RETURN(const Settings settings, parse_config(files.at(kSavedConfig)));
  SettingChanges changes;
  for (const auto& [option, values] : settings) {
    const fs::path name = saved_path(option, values);
    std::error_code ignored;
    if (!name.empty() && fs::exists(state.path() / name, ignored))
      changes[option] = std::vector{(state.path() / name).string()};
    else if (option.starts_with("backup-") || (!name.empty() && !fs::exists(values[0], ignored)))
      changes[option] = std::nullopt;
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string text, edit_config(files.at(kSavedConfig), changes));
  return install_saved_file(kSavedConfig, text, state.path());
}

}  // namespace bookstore::platform
