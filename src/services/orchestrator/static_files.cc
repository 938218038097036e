#include "orchestrator/static_files.h"

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "api/static_response.h"
#include "base/file.h"
#include "base/status.h"
#include "json/json.h"

namespace bookstore::orchestrator {
namespace {

constexpr char kRoutesFile[] = "routes.json";
constexpr size_t kRoutesMax = 1'000;
constexpr size_t kFileBytesMax = 8 << 20;
constexpr size_t kAllBytesMax = 64 << 20;

// Allows only same-origin resources, so that injected markup cannot run scripts or contact other
// hosts.
constexpr char kPagePolicy[] =
    "default-src 'none'; script-src 'self'; style-src 'self'; font-src 'self'; connect-src 'self'; "
    "img-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

struct PageRoute {
  std::string path, file, content_type, cache_control;
};

struct PageList {
  catalogue_routes::WebPages pages;  // Without the templates.
  std::vector<PageRoute> routes;
};

absl::Status routes_file_error(const std::filesystem::path& folder, const std::string& message) {
  return absl::InvalidArgumentError(absl::StrCat((folder / kRoutesFile).string(), ": ", message));
}

// Returns true for a relative path of letters, digits and "._-" in which no segment starts with a
// dot or a hyphen.
bool is_file_name(std::string_view name) {
  char before = '/';
  for (const char c : name) {
    const bool letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
    if (before == '/' ? !letter && c != '_'
                      : !letter && c != '_' && c != '.' && c != '-' && c != '/')
      return false;
    before = c;
  }
  return before != '/';
}

bool is_header_text(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), http::is_field_byte);
}

bool is_header_name(std::string_view name) {
  return !name.empty() && std::all_of(name.begin(), name.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-';
  });
}

// Returns the string member `name`, or an empty string if it is absent or not a string.
std::string text_of(const json::Object& object, std::string_view name) {
  const json::Value* member = object.if_contains(name);
  return member != nullptr && member->is_string() ? std::string(member->get_string()) : "";
}

absl::StatusOr<PageRoute> read_route(const std::filesystem::path& folder,
                                     const json::Value& value) {
  if (!value.is_object()) return routes_file_error(folder, "a route is not an object");
  const json::Object& object = value.get_object();
  PageRoute route{text_of(object, "path"), text_of(object, "file"), text_of(object, "content_type"),
                  text_of(object, "cache_control")};
  if (!route.path.starts_with('/'))
    return routes_file_error(folder, "a path does not start with /");
  if (route.path.starts_with("/admin"))
    return routes_file_error(folder, route.path + " is reserved for the admin API");
  if (!is_file_name(route.file))
    return routes_file_error(folder, route.path + " has an invalid file name");
  if (!is_header_text(route.content_type))
    return routes_file_error(folder, route.path + " has no content_type");
  if (!is_header_text(route.cache_control))
    return routes_file_error(folder, route.path + " has no cache_control");
  return route;
}

absl::StatusOr<http::Headers> read_headers(const std::filesystem::path& folder,
                                           const json::Object& list) {
  http::Headers headers = {{"Content-Security-Policy", kPagePolicy}};
  const json::Value* given = list.if_contains("headers");
  if (given == nullptr || !given->is_object()) return headers;
  for (const auto& member : given->get_object()) {
    const std::string value = text_of(given->get_object(), member.key());
    if (!is_header_name(member.key()) || !is_header_text(value))
      return routes_file_error(folder, "a header has an invalid name or value");
    headers.set(member.key(), value);
  }
  return headers;
}

void read_messages(const json::Object& list, catalogue_routes::WebPages& pages) {
  pages.messages[catalogue_routes::kDefaultPageLanguage] = {};
  const json::Value* given = list.if_contains("messages");
  if (given == nullptr || !given->is_object()) return;
  for (const auto& language : given->get_object()) {
    const json::Object* texts = language.value().if_object();
    if (texts == nullptr) continue;
    for (const auto& text : *texts)
      pages.messages[std::string(language.key())][std::string(text.key())] =
          text_of(*texts, text.key());
  }
}

absl::StatusOr<PageList> read_page_list(const std::filesystem::path& folder) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string text,
                             base::read_file(folder / kRoutesFile, kFileBytesMax));
  const auto parsed = json::parse(text, {.max_bytes = kFileBytesMax});
  if (!parsed.ok()) return routes_file_error(folder, base::str(parsed.status().message()));
  const json::Value* routes =
      parsed->is_object() ? parsed->get_object().if_contains("routes") : nullptr;
  if (routes == nullptr || !routes->is_array())
    return routes_file_error(folder, "the routes array is missing");
  if (routes->get_array().size() > kRoutesMax)
    return routes_file_error(folder, absl::StrCat("more than ", kRoutesMax, " routes"));
  PageList list;
  BOOKSTORE_ASSIGN_OR_RETURN(list.pages.headers, read_headers(folder, parsed->get_object()));
  read_messages(parsed->get_object(), list.pages);
  for (const json::Value& value : routes->get_array()) {
    BOOKSTORE_ASSIGN_OR_RETURN(list.routes.emplace_back(), read_route(folder, value));
  }
  return list;
}

bool is_registered(const api::Routes& routes, std::string_view path) {
  return std::ranges::any_of(
      routes.entries(), [&](const api::Routes::Entry& entry) { return entry.route->path == path; });
}

void add_file_route(api::Routes& routes, const PageRoute& listed,
                    const std::shared_ptr<const api::StaticResponse>& file) {
  // The handler owns its declaration and the texts to which that refers.
  const auto texts = std::make_shared<const PageRoute>(listed);
  const auto route = std::make_shared<const api::Route>(api::Route{
      .method = "GET",
      .path = texts->path,
      .caller = api::Caller::kAnyone,
      .limit = api::Limit::kStatic,
      .dispatch = api::Dispatch::kNone,
      .responses = {{.status = 200}},
  });
  routes.add(*route, [texts, route, file](api::Call& call) {
    file->respond(call);
    return api::Deferred();
  });
}

}  // namespace

absl::StatusOr<catalogue_routes::WebPages> add_static_files(api::Routes& routes,
                                                            const std::filesystem::path& folder) {
  BOOKSTORE_ASSIGN_OR_RETURN(PageList list, read_page_list(folder));
  catalogue_routes::WebPages& pages = list.pages;
  size_t bytes_left = kAllBytesMax;
  for (const PageRoute& route : list.routes) {
    if (pages.templates.contains(route.path) || is_registered(routes, route.path))
      return routes_file_error(folder, route.path + " is already registered");
    BOOKSTORE_ASSIGN_OR_RETURN(std::string bytes,
                               base::read_file(folder / route.file, kFileBytesMax));
    if (bytes.size() > bytes_left)
      return routes_file_error(folder,
                               absl::StrCat("the files exceed ", kAllBytesMax >> 20, " MiB"));
    bytes_left -= bytes.size();
    if (route.content_type.starts_with("text/html")) {
      pages.templates[route.path] = std::move(bytes);
      continue;
    }
    const auto file = std::make_shared<const api::StaticResponse>(
        route.content_type, std::move(bytes), route.cache_control, pages.headers,
        base::read_file(folder / (route.file + ".br"), kFileBytesMax).value_or(""));
    add_file_route(routes, route, file);
  }
  return std::move(pages);
}

}  // namespace bookstore::orchestrator
