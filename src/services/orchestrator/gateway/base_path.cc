#include "orchestrator/gateway/base_path.h"

#include <atomic>
#include <memory>
#include <utility>
#include <vector>

#include "absl/strings/str_replace.h"
#include "http/forwarding_exchange.h"

namespace bookstore::orchestrator {
namespace {

class BasePathExchange final : public http::ForwardingExchange {
 public:
  BasePathExchange(std::shared_ptr<http::Exchange> exchange, std::string base_path)
      : ForwardingExchange(std::move(exchange)), base_path_(std::move(base_path)) {}

  void respond(http::Response response) override {
    prefix_header(response.headers, "Location", "");
    prefix_header(response.headers, "Link", "<");
    prefix_header(response.headers, "Set-Cookie", "; Path=");
    if (response.headers.get("Content-Type").find("json") != std::string_view::npos)
      prefix_members(response.body);
    ForwardingExchange::respond(std::move(response));
  }
  void begin_stream(http::Response head) override {
    has_json_events_ = head.headers.get("Content-Type").starts_with("text/event-stream");
    if (has_json_events_) prefix_members(head.body);
    ForwardingExchange::begin_stream(std::move(head));
  }
  void send(std::string events) override {
    if (has_json_events_) prefix_members(events);
    ForwardingExchange::send(std::move(events));
  }

 private:
  void prefix_header(http::Headers& headers, const char* name, const std::string& before) const {
    std::string value(headers.get(name));
    const size_t at = value.find(before + "/");
    if (at == std::string::npos || (before.empty() && at > 0)) return;
    headers.set(name, value.insert(at + before.size(), base_path_));
  }

  // The patterns cannot occur inside a JSON string, where every quotation mark is escaped.
  void prefix_members(std::string& json) const {
    std::vector<std::pair<std::string, std::string>> replacements;
    for (const std::string member : {"self", "similar", "url", "instance"}) {
      const std::string start = "\"" + member + "\":\"";
      for (const char* api : {"/v1/", "/admin/v1/"})
        replacements.emplace_back(start + api, start + base_path_ + api);
    }
    absl::StrReplaceAll(replacements, &json);
  }

  const std::string base_path_;
  std::atomic<bool> has_json_events_ = false;
};

}  // namespace

void add_base_path(http::Router& router, const std::string& base_path) {
  if (base_path.empty()) return;
  router.wrap_handlers([&](const http::Route& route, http::Handler handler) -> http::Handler {
    if (!route.pattern.starts_with("/v1/") && !route.pattern.starts_with("/admin/v1/"))
      return handler;
    return [handler = std::move(handler), base_path](std::shared_ptr<http::Exchange> exchange) {
      handler(std::make_shared<BasePathExchange>(std::move(exchange), base_path));
    };
  });
}

}  // namespace bookstore::orchestrator
