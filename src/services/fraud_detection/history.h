#pragma once

#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "absl/status/status.h"
#include "base/deadline.h"
#include "fraud_detection/counters.h"
#include "fraud_detection/read_watermark.h"
#include "postgres/pool.h"

namespace bookstore::fraud_detection {

// The attempts behind the counters, in PostgreSQL: read back once after a start, then written
// through in batches with synchronous_commit off. Where others write there too, what they have
// written is read again and again, so that the counters of all are the same a moment later. Nobody
// waits for it: while the database is away attempts queue, and beyond the limit the oldest are
// dropped and counted (the counters in memory have them, a restart would not). Owns its thread; any
// thread may call.
class History {
 public:
  struct Config {
    base::DurationMs flush_ms = 200;  // how long an attempt waits for others
    size_t batch_max = 512;
    size_t queue_max = 20'000;
    // There are others: as often what is queued is written and what is new is read. 0: there are
    // not.
    base::DurationMs share_every_ms = 0;
    base::DurationMs retention_ms = int64_t{30} * 24 * kHourMs;
    int64_t rebuild_max = 500'000;  // the newest; about two seconds
    std::string key_check;          // crypto::key_check_value: with another platform key all would
                                    // be counted under other names
  };
  struct Declined {
    uint64_t intent = 0;
    base::WallMs at_ms = 0;
  };
  // What was stored, in pages, oldest first; later what anybody has written, ourselves too. On the
  // history's thread.
  struct Page {
    std::vector<Attempt> attempts;
    std::vector<std::pair<uint64_t, base::WallMs>> declined_orders;
  };
  using Loaded = std::function<void(const Page&)>;
  struct Counters {
    uint64_t written = 0, dropped = 0, failures = 0, loaded = 0, shared = 0;
    size_t queued = 0;
  };

  // `wrong_key` is told, once, that the database belongs to another platform key.
  History(postgres::Pool& pool, Config config, Loaded loaded, std::function<void()> wrong_key);
  ~History();  // writes what is queued if the database is there
  History(const History&) = delete;
  History& operator=(const History&) = delete;

  void record(const Attempt& attempt);
  void decline(Declined declined);

  // Empty: all that was stored was read, and the last write went well, as did the last look at what
  // others have written.
  std::string reason() const;
  // True once all that is stored was read and all that is queued is written.
  bool wait_settled(base::Deadline deadline);
  Counters counters() const;

 private:
  struct Item {
    bool is_attempt = false;
    Attempt attempt;
    Declined declined;
  };
  void run();
  void read_back();
  void share();
  base::DurationMs until_news_ms() const;
  bool next_batch(std::vector<Item>& batch);
  bool settle(std::vector<Item> batch, bool written);
  void enqueue(Item item);
  absl::Status load();
  absl::Status read_news();
  absl::Status read_pages(const postgres::Statement& next_page, int64_t mark, int64_t intent,
                          uint64_t Counters::*count);
  absl::Status write(const std::vector<Item>& items);
  absl::Status sweep();
  void note(const absl::Status& status, const char* what);

  postgres::Pool& pool_;
  const Config config_;
  const Loaded loaded_;
  const std::function<void()> wrong_key_;
  mutable std::mutex mutex_;  // guards what follows
  std::condition_variable wake_;
  std::condition_variable settled_;
  std::deque<Item> queue_;
  bool is_loaded_ = false;  // changed by the thread alone, which also reads it without the lock
  bool writing_ = false;
  bool stopping_ = false;
  // Three of the history's thread.
  bool told_wrong_key_ = false;
  Unread unread_;
  base::SteadyMs news_at_ms_ = 0;  // when others' are read next
  std::string reason_ = "the counters' history is not read yet";
  std::string no_news_reason_;
  Counters counters_;
  std::thread thread_;
};

}  // namespace bookstore::fraud_detection
