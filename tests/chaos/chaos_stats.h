#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "json/fwd.h"
#include "terminal/text.h"

namespace bookstore::chaos {

// Collects the statistics of a chaos run and attributes each event to the last fault that started
// before it. Times are steady-clock microseconds. Thread-safe.
class ChaosStats {
 public:
  // Totals for all injections of one fault spec. A fault is active from its start until recovery.
  struct Row {
    std::string fault;
    int injections = 0;
    int64_t total_recovery_us = 0;  // Recovery time, measured from the end of the fault.
    int64_t max_recovery_us = 0;
    int64_t accepted = 0;                   // Orders accepted while the fault was active.
    std::map<std::string, int64_t> errors;  // Errors while active, e.g. "503 no_leader".
    int64_t violations = 0;          // For orders that started between this fault and the next.
    std::vector<int64_t> stalls_us;  // Per injection, the longest time in which no order ended.
    // The longest time from an order's start to its end. With a payment method, neither the
    // response nor a stall shows that single orders wait for a lease to expire.
    int64_t slowest_order_us = 0;
  };

  // A stall that starts up to this long after recovery is still attributed to the fault.
  static constexpr int64_t kStallWindowUs = 3'000'000;

  // Records the start of a fault. Faults must be recorded in time order.
  void record_fault_start(const std::string& fault, int64_t at_us);
  // Records the end of the latest fault. A kill ends at the time it starts.
  void record_fault_end(int64_t at_us);
  // Records that the platform has recovered from the latest fault.
  void record_recovery(int64_t at_us);

  // Records an order that started at `start_us` and was accepted at `at_us`.
  void record_accepted(const std::string& order_id, int64_t start_us, int64_t at_us);
  // Records an error response or a broken connection after which the client retries.
  void record_error(const std::string& description, int64_t at_us);
  // Takes the end times of accepted orders, by id; call it once, after the run. Each fault is
  // assigned the longest stall that started before the next fault and at most kStallWindowUs after
  // recovery.
  void record_order_ends(const std::map<std::string, int64_t>& end_us);
  // Record a violation, attributed by the start time of the order or by an explicit time. A
  // violation for an unknown order id goes to the "no fault" row.
  void record_order_violation(const std::string& order_id, const std::string& description);
  void record_violation_at(int64_t start_us, const std::string& description);

  // Returns the rows in order of first injection. The last row, "no fault", holds the violations
  // that cannot be attributed to a fault.
  std::vector<Row> rows() const;
  std::vector<std::string> accepted_ids() const;
  std::map<std::string, int64_t> errors() const;  // Count by error, e.g. "503 no_leader".
  std::vector<std::string> violations() const;

 private:
  struct Fault {
    std::string name;
    int64_t at_us = 0;
    int64_t end_us = 0;
    int64_t recovered_us = 0;  // 0 until the platform has recovered.
  };
  // Returns the last fault that started at or before `at_us`, or null.
  const Fault* last_fault_before(int64_t at_us) const;
  // Returns the row of the fault that is active at `at_us`, or null if there is none.
  Row* active_row_at(int64_t at_us);
  Row* row(const Fault* fault);
  void add_stalls(std::vector<int64_t> at_us);
  void add_violation(int64_t start_us, const std::string& description);

  mutable std::mutex mutex_;   // Guards the members below.
  std::vector<Fault> faults_;  // Sorted by start time.
  std::vector<Row> rows_{Row{.fault = "no fault"}};
  std::map<std::string, int64_t> order_start_us_;  // Start times of accepted orders, by order id.
  std::map<std::string, int64_t> errors_;
  std::vector<std::string> violations_;
};

// Format the rows as terminal table cells and as JSON. The table omits an empty "no fault" row.
std::vector<std::vector<terminal::Cell>> chaos_cells(const std::vector<ChaosStats::Row>& rows);
json::Array chaos_json(const std::vector<ChaosStats::Row>& rows);

}  // namespace bookstore::chaos
