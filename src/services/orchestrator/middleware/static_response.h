#pragma once

#include <optional>
#include <string>

#include "http/router.h"

namespace bookstore::orchestrator {

// The same good answer for everybody, as long as the process runs: packed once, because its handler
// answers on the HTTP thread, where all others wait for it. Immutable.
class FixedAnswer {
 public:
  // The type decides whether it is worth packing.
  FixedAnswer(std::string content_type, std::string body, std::string cache_control,
              http::Headers headers = {});

  // 304 for who has it, with `headers` too.
  void give(http::Exchange& exchange) const;

 private:
  http::Response plain_;
  std::optional<http::Response> packed_;  // where that is smaller
  std::string etag_;
  const std::string cache_control_;
  const http::Headers headers_;
};

}  // namespace bookstore::orchestrator
