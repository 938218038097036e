#pragma once

#include <string>
#include <string_view>

#include "http/message.h"

namespace bookstore::http {

inline constexpr int kGzipFastest = 1;   // for what is made for one request
inline constexpr int kGzipSmallest = 9;  // for what is packed once and sent often
std::string gzip(std::string_view text, int effort = kGzipFastest);

// False for pictures and fonts: they are packed in ways of their own.
bool compressible(std::string_view media_type);

// One more request header on which the answer depends: "Vary: Origin, Accept-Encoding".
void vary_by(Headers& answer, std::string_view name);

// Compresses the answer of one request for a client that wants it (RFC 9110, 8.4).
//
// A state in two codings has two strong entity tags (RFC 9110, 8.8.3.3), or a cache would take
// one's bytes for the other's. The compressed one's ends in "-gzip". Handlers know the bare tag
// alone: the mark is taken off what the client says it has, and put on what it gets.
class Compression {
 public:
  // Takes the marks off the request's If-Match and If-None-Match.
  explicit Compression(Request& request);

  // Leaves small bodies as they are: a packet carries them anyway; and what is not compressible().
  // A body that its handler has compressed (Content-Encoding) only gets its tag marked.
  void apply(Response& response) const;

 private:
  bool wanted_ = false;
  bool has_compressed_ = false;  // what the client has, by its If-None-Match
};

}  // namespace bookstore::http
