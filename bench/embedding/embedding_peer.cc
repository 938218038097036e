#include "bench/embedding/embedding_peer.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/status.h"

namespace bookstore::bench {
namespace {

constexpr int kTimeoutS = 300;
constexpr size_t kResponseBytesMax = 64 << 20;

absl::Status malformed_response() {
  return absl::DataLossError("the baseline process sent a malformed response");
}

}  // namespace

absl::StatusOr<EmbeddingPeer> EmbeddingPeer::start(const Config& config) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      auto process, PeerProcess::start({.command = {config.python.string(), config.script.string(),
                                                    config.model.string(), config.work.string(),
                                                    std::to_string(config.threads)},
                                        .name = "the baseline process",
                                        .timeout_s = kTimeoutS}));
  EmbeddingPeer peer(std::move(process));
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Object hello, peer.receive());
  for (const auto& [name, version] : hello) {
    if (!version.is_string()) return malformed_response();
    absl::StrAppend(&peer.versions_, peer.versions_.empty() ? "" : ", ", std::string(name), " ",
                    std::string(version.get_string()));
  }
  return peer;
}

absl::StatusOr<EmbeddingPeer::Response> EmbeddingPeer::encode(const std::string& engine,
                                                              const std::vector<std::string>& texts,
                                                              size_t vectors_max) {
  json::Array texts_json;
  for (const std::string& text : texts) texts_json.push_back(json::Value(text));
  BOOKSTORE_RETURN_IF_ERROR(process_.send(
      json::write(json::Object{{"engine", engine}, {"texts", texts_json}, {"show", vectors_max}}) +
      "\n"));
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Object response, receive());
  const auto* seconds = response.if_contains("seconds");
  const auto* vectors = response.if_contains("vectors");
  if (seconds == nullptr || !seconds->is_number() || vectors == nullptr || !vectors->is_array()) {
    return malformed_response();
  }
  Response result{seconds->to_number<double>(), {}};
  for (const auto& vector : vectors->get_array()) {
    if (!vector.is_array()) return malformed_response();
    auto& numbers = result.vectors.emplace_back();
    for (const auto& number : vector.get_array()) {
      if (!number.is_number()) return malformed_response();
      numbers.push_back(number.to_number<float>());
    }
  }
  if (result.vectors.size() != std::min(vectors_max, texts.size())) return malformed_response();
  return result;
}

absl::StatusOr<json::Object> EmbeddingPeer::receive() {
  size_t end;
  while ((end = buffered_.find('\n')) == std::string::npos) {
    char buffer[65'536];
    BOOKSTORE_ASSIGN_OR_RETURN(const size_t got, process_.receive(buffer, sizeof buffer));
    buffered_.append(buffer, got);
    if (buffered_.size() > kResponseBytesMax) return malformed_response();
  }
  auto parsed = json::parse(buffered_.substr(0, end), {.max_bytes = kResponseBytesMax});
  buffered_.erase(0, end + 1);
  if (!parsed.ok() || !parsed->is_object()) return malformed_response();
  return parsed->get_object();
}

}  // namespace bookstore::bench
