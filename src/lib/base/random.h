#pragma once

#include <cstdint>
#include <mutex>
#include <random>

namespace bookstore::base {

// Source of random numbers. It is injected so that a failure can be reproduced from a seed.
// Implementations are thread-safe.
class Random {
 public:
  virtual ~Random() = default;
  // Returns 64 uniformly random bits.
  virtual uint64_t next() = 0;
  // Returns a number in [0, bound), uniform except for modulo bias. `bound` must be positive.
  uint64_t below(uint64_t bound) { return next() % bound; }
};

// The production source for ids, keys and jitter. Reads the kernel's generator with getrandom(2).
class SystemRandom final : public Random {
 public:
  uint64_t next() override;
};

// A deterministic source (Mersenne Twister). Not suitable for secrets.
class SeededRandom final : public Random {
 public:
  explicit SeededRandom(uint64_t seed) : engine_(seed) {}
  uint64_t next() override {
    const std::lock_guard lock(mutex_);
    return engine_();
  }

 private:
  std::mutex mutex_;  // Guards engine_.
  std::mt19937_64 engine_;
};

}  // namespace bookstore::base
