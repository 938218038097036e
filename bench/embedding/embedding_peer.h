#pragma once

#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "bench/embedding/peer_process.h"
#include "json/json.h"

namespace bookstore::bench {

// Client of tools/embedding_peer.py, a subprocess that runs the baselines of `bench embedding`
// (sentence-transformers and ONNX Runtime) with the same model. The subprocess is idle between
// calls. Not thread-safe.
class EmbeddingPeer {
 public:
  struct Config {
    std::filesystem::path python;  // Interpreter with both libraries installed.
    std::filesystem::path script;
    std::filesystem::path model;
    std::filesystem::path work;  // Folder that caches the ONNX export.
    int threads = 1;
  };
  struct Response {
    double seconds;  // Measured in the subprocess, so it excludes IPC.
    std::vector<std::vector<float>> vectors;
  };

  // Starts the subprocess and blocks until both libraries have loaded the model. The first ONNX
  // export takes about a minute.
  static absl::StatusOr<EmbeddingPeer> start(const Config& config);

  // Embeds `texts` with `engine` ("torch" or "onnxruntime") and returns the first `vectors_max`
  // vectors. Returns Unavailable if the subprocess exited, DeadlineExceeded after five minutes
  // without output, and DataLoss for a malformed response.
  absl::StatusOr<Response> encode(const std::string& engine, const std::vector<std::string>& texts,
                                  size_t vectors_max);
  // Returns the library versions, e.g. "torch 2.15.0, onnxruntime 1.32.0".
  const std::string& versions() const { return versions_; }

 private:
  explicit EmbeddingPeer(PeerProcess process) : process_(std::move(process)) {}

  // Reads and parses one line of JSON.
  absl::StatusOr<json::Object> receive();

  PeerProcess process_;
  std::string buffered_;
  std::string versions_;
};

}  // namespace bookstore::bench
