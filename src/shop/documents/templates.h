#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "json/fwd.h"
#include "selling/settings/settings.h"

// The Mustache templates of the shop's e-mails and printable documents, and their texts in each
// language (ADR 94). docs/fulfilment.md lists the files and variables.
namespace bookstore::documents {

// The files of data/templates, by name.
const std::map<std::string, std::string>& default_template_files();

// A checked set of templates. Immutable and thread-safe.
class Templates {
 public:
  // Returns the default files. The result is shared and never null.
  static std::shared_ptr<const Templates> built_in();

  // Returns the default files with `overrides` (contents by file name) in place of those of the
  // same name. A file strings.LANGUAGE.json replaces single texts or adds a language. Returns
  // InvalidArgument, naming the file and the cause, for an unknown file name, a syntax error, or an
  // unknown variable, text or partial.
  static absl::StatusOr<std::shared_ptr<const Templates>> create(
      const std::map<std::string, std::string>& overrides);

  // Calls create() with the files of `folder`, except hidden ones. Also fails if they are
  // unreadable.
  static absl::StatusOr<std::shared_ptr<const Templates>> load(const std::filesystem::path& folder);

  virtual ~Templates() = default;

  // The ISO 639 codes of the languages that have texts, sorted. Includes "en".
  virtual std::vector<std::string> languages() const = 0;

  // Returns the text `key` as it is written, or "" if there is none. A language without that text
  // uses the English one, here and in render().
  virtual std::string text(std::string_view language, std::string_view key) const = 0;

  // Renders the document or format `name`, which must be a key of example_variables() or
  // example_format_variables(). Values are HTML-escaped if the name ends in ".html". `variables`
  // holds strings, booleans, objects and arrays. An empty string counts as false.
  virtual std::string render(std::string_view name, std::string_view language,
                             const json::Object& variables) const = 0;
};

// The shop that issues a document.
struct Shop {
  std::string name;
  std::string url;  // Without a trailing slash. If it is empty, documents have no links.
  std::shared_ptr<const selling::Settings> settings;                   // Never null.
  std::shared_ptr<const Templates> templates = Templates::built_in();  // Never null.
};

}  // namespace bookstore::documents
