#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace prometheus {
class Counter;
class Gauge;
class Histogram;
}  // namespace prometheus

namespace bookstore::telemetry {

using Labels = std::map<std::string, std::string>;

// A monotonically increasing count. Thread-safe.
class Counter {
 public:
  explicit Counter(prometheus::Counter& counter) : counter_(counter) {}
  void increment(uint64_t n = 1);
  uint64_t value() const;
  // Raises the counter to `total`, a count kept by another module. Never decreases it. Call only
  // from a Registry::on_collect() callback.
  void raise_to(uint64_t total);

 private:
  prometheus::Counter& counter_;
};

// A value that can go up and down. Thread-safe.
class Gauge {
 public:
  explicit Gauge(prometheus::Gauge& gauge) : gauge_(gauge) {}
  void set(double value);
  void add(double delta);
  double value() const;

 private:
  prometheus::Gauge& gauge_;
};

// A distribution of observed values, in the unit of the metric's buckets. Thread-safe.
class Histogram {
 public:
  explicit Histogram(prometheus::Histogram& histogram) : histogram_(histogram) {}
  void observe(double value);

 private:
  prometheus::Histogram& histogram_;
};

// Owns the Prometheus metrics of one process. Create each metric once at startup and keep the
// reference, which is valid for the lifetime of the registry. The same name and labels return the
// same metric. Names have the form bookstore_<component>_<quantity>_<unit>, and only counters end
// in _total. Thread-safe.
class Registry {
 public:
  Registry();
  ~Registry();
  Registry(const Registry&) = delete;
  Registry& operator=(const Registry&) = delete;

  Counter& counter(const std::string& name, const std::string& help, const Labels& labels = {});
  Gauge& gauge(const std::string& name, const std::string& help, const Labels& labels = {});
  // `buckets` are inclusive upper bounds in ascending order. The default spans 0.0005 to 10
  // seconds.
  Histogram& histogram(const std::string& name, const std::string& help, const Labels& labels = {},
                       const std::vector<double>& buckets = default_buckets_seconds());

  // Registers a callback that runs at the start of every render(), for values that are cheaper to
  // compute on demand. It runs on the thread that calls render(), usually an HTTP event loop, with
  // no lock held, and should not block. Everything it references must outlive the last render().
  void on_collect(std::function<void()> collect);

  // Register a counter or gauge whose value is read from the given callback on every render().
  void export_counter(const std::string& name, const std::string& help, const Labels& labels,
                      std::function<uint64_t()> total);
  void export_gauge(const std::string& name, const std::string& help, const Labels& labels,
                    std::function<double()> value);

  // Returns all metrics in the Prometheus text exposition format 0.0.4.
  std::string render();

  static const std::vector<double>& default_buckets_seconds();

 private:
  class Impl;
  const std::unique_ptr<Impl> impl_;
};

// Returns the process_* metrics that the Prometheus client libraries define, in the text format of
// Registry::render(). They are not in a Registry, whose counters cannot hold fractions of a second.
// Memory and threads are omitted while no descriptor is free for reading them. Thread-safe.
std::string render_process_metrics();

}  // namespace bookstore::telemetry
