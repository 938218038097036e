#include "bench/embedding/embedding_peer.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/status.h"

namespace bookstore::bench {
namespace {

constexpr int kSilenceMaxS = 300;
constexpr size_t kAnswerBytesMax = 64 << 20;

absl::Status garbled() {
  return absl::DataLossError("the baseline process sent a malformed response");
}

}  // namespace

absl::StatusOr<EmbeddingPeer> EmbeddingPeer::start(const Config& config) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      auto process, PeerProcess::start({.command = {config.python.string(), config.script.string(),
                                                    config.model.string(), config.work.string(),
                                                    std::to_string(config.threads)},
                                        .name = "the baseline process",
                                        .silence_max_s = kSilenceMaxS}));
  EmbeddingPeer peer(std::move(process));
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Object hello, peer.receive());
  for (const auto& [name, version] : hello) {
    if (!version.is_string()) return garbled();
    absl::StrAppend(&peer.versions_, peer.versions_.empty() ? "" : ", ", std::string(name), " ",
                    std::string(version.get_string()));
  }
  return peer;
}

absl::StatusOr<EmbeddingPeer::Answer> EmbeddingPeer::encode(const std::string& engine,
                                                            const std::vector<std::string>& texts,
                                                            size_t show) {
  json::Array given;
  for (const std::string& text : texts) given.push_back(json::Value(text));
  BOOKSTORE_RETURN_IF_ERROR(process_.send(
      json::write(json::Object{{"engine", engine}, {"texts", given}, {"show", show}}) + "\n"));
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Object answer, receive());
  const auto* seconds = answer.if_contains("seconds");
  const auto* vectors = answer.if_contains("vectors");
  if (seconds == nullptr || !seconds->is_number() || vectors == nullptr || !vectors->is_array()) {
    return garbled();
  }
  Answer result{seconds->to_number<double>(), {}};
  for (const auto& vector : vectors->get_array()) {
    if (!vector.is_array()) return garbled();
    auto& numbers = result.vectors.emplace_back();
    for (const auto& number : vector.get_array()) {
      if (!number.is_number()) return garbled();
      numbers.push_back(number.to_number<float>());
    }
  }
  if (result.vectors.size() != std::min(show, texts.size())) return garbled();
  return result;
}

absl::StatusOr<json::Object> EmbeddingPeer::receive() {
  size_t end;
  while ((end = unread_.find('\n')) == std::string::npos) {
    char buffer[65'536];
    BOOKSTORE_ASSIGN_OR_RETURN(const size_t got, process_.receive(buffer, sizeof buffer));
    unread_.append(buffer, got);
    if (unread_.size() > kAnswerBytesMax) return garbled();
  }
  auto parsed = json::parse(unread_.substr(0, end), {.bytes_max = kAnswerBytesMax});
  unread_.erase(0, end + 1);
  if (!parsed.ok() || !parsed->is_object()) return garbled();
  return parsed->get_object();
}

}  // namespace bookstore::bench
