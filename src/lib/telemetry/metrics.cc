#include "telemetry/metrics.h"

#include <prometheus/counter.h>
#include <prometheus/gauge.h>
#include <prometheus/histogram.h>
#include <prometheus/metric_family.h>
#include <prometheus/registry.h>
#include <prometheus/text_serializer.h>
#include <time.h>

#include <cstdlib>
#include <mutex>
#include <string_view>
#include <vector>

#include "base/file.h"
#include "telemetry/descriptors.h"

namespace bookstore::telemetry {

void Counter::increment(uint64_t n) {
  counter_.Increment(static_cast<double>(n));
}

uint64_t Counter::value() const {
  return static_cast<uint64_t>(counter_.Value());
}

void Counter::raise_to(uint64_t total) {
  const double delta = static_cast<double>(total) - counter_.Value();
  if (delta > 0) counter_.Increment(delta);
}

void Gauge::set(double value) {
  gauge_.Set(value);
}
void Gauge::add(double delta) {
  gauge_.Increment(delta);
}
double Gauge::value() const {
  return gauge_.Value();
}
void Histogram::observe(double value) {
  histogram_.Observe(value);
}

class Registry::Impl {
 public:
  // Returns the wrapper of a prometheus-cpp metric, creating it on first use.
  template <class Wrapper, class Metric>
  static Wrapper& wrap(std::map<Metric*, std::unique_ptr<Wrapper>>& wrappers, Metric& metric) {
    auto& slot = wrappers[&metric];
    if (!slot) slot = std::make_unique<Wrapper>(metric);
    return *slot;
  }

  prometheus::Registry registry;
  std::mutex mutex;  // Guards the maps and `collectors`.
  std::map<prometheus::Counter*, std::unique_ptr<Counter>> counters;
  std::map<prometheus::Gauge*, std::unique_ptr<Gauge>> gauges;
  std::map<prometheus::Histogram*, std::unique_ptr<Histogram>> histograms;
  std::vector<std::function<void()>> collectors;
};

Registry::Registry() : impl_(std::make_unique<Impl>()) {}
Registry::~Registry() = default;

Counter& Registry::counter(const std::string& name, const std::string& help, const Labels& labels) {
  auto& family = prometheus::BuildCounter().Name(name).Help(help).Register(impl_->registry);
  const std::lock_guard lock(impl_->mutex);
  return Impl::wrap(impl_->counters, family.Add(labels));
}

Gauge& Registry::gauge(const std::string& name, const std::string& help, const Labels& labels) {
  auto& family = prometheus::BuildGauge().Name(name).Help(help).Register(impl_->registry);
  const std::lock_guard lock(impl_->mutex);
  return Impl::wrap(impl_->gauges, family.Add(labels));
}

Histogram& Registry::histogram(const std::string& name, const std::string& help,
                               const Labels& labels, const std::vector<double>& buckets) {
  auto& family = prometheus::BuildHistogram().Name(name).Help(help).Register(impl_->registry);
  const std::lock_guard lock(impl_->mutex);
  return Impl::wrap(impl_->histograms, family.Add(labels, buckets));
}

void Registry::on_collect(std::function<void()> collect) {
  const std::lock_guard lock(impl_->mutex);
  impl_->collectors.push_back(std::move(collect));
}

void Registry::export_counter(const std::string& name, const std::string& help,
                              const Labels& labels, std::function<uint64_t()> total) {
  on_collect([&counter = counter(name, help, labels), total = std::move(total)] {
    counter.raise_to(total());
  });
}

void Registry::export_gauge(const std::string& name, const std::string& help, const Labels& labels,
                            std::function<double()> value) {
  on_collect(
      [&gauge = gauge(name, help, labels), value = std::move(value)] { gauge.set(value()); });
}

std::string Registry::render() {
  std::vector<std::function<void()>> collectors;
  {
    const std::lock_guard lock(impl_->mutex);
    collectors = impl_->collectors;
  }
  for (const auto& collect : collectors) collect();
  return prometheus::TextSerializer().Serialize(impl_->registry.Collect());
}

const std::vector<double>& Registry::default_buckets_seconds() {
  static const std::vector<double>& buckets = *new std::vector<double>{
      0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10};
  return buckets;
}

namespace {

using prometheus::MetricType;

double clock_seconds(clockid_t clock) {
  timespec now{};
  clock_gettime(clock, &now);
  return static_cast<double>(now.tv_sec) + static_cast<double>(now.tv_nsec) / 1e9;
}

// Read before main(). The kernel's value is relative to the boot time in /proc/stat, which a
// sandbox may hide.
const double kProcessStartSeconds = clock_seconds(CLOCK_REALTIME);

}  // namespace

std::string render_process_metrics() {
  std::vector<prometheus::MetricFamily> families;
  const auto add = [&](const char* name, const char* help, MetricType type, double value) {
    prometheus::ClientMetric metric;
    metric.counter.value = metric.gauge.value = value;
    families.push_back({name, help, type, {metric}});
  };
  add("process_cpu_seconds_total", "Total user and system CPU time spent in seconds.",
      MetricType::Counter, clock_seconds(CLOCK_PROCESS_CPUTIME_ID));
  add("process_start_time_seconds", "Start time of the process since the Unix epoch in seconds.",
      MetricType::Gauge, kProcessStartSeconds);
  add("process_open_fds", "Number of open file descriptors.", MetricType::Gauge,
      static_cast<double>(open_descriptors()));
  add("process_max_fds", "Maximum number of open file descriptors.", MetricType::Gauge,
      static_cast<double>(descriptor_limit()));

  const std::string status = base::read_file("/proc/self/status").value_or("");
  const auto add_field = [&](const char* name, const char* help, std::string_view key, int unit) {
    const size_t at = status.find(key);
    if (at == std::string::npos) return;
    add(name, help, MetricType::Gauge, unit * std::strtod(&status[at + key.size()], nullptr));
  };
  add_field("process_resident_memory_bytes", "Resident memory size in bytes.", "\nVmRSS:", 1'024);
  add_field("process_virtual_memory_bytes", "Virtual memory size in bytes.", "\nVmSize:", 1'024);
  add_field("process_threads", "Number of OS threads in the process.", "\nThreads:", 1);
  return prometheus::TextSerializer().Serialize(families);
}

}  // namespace bookstore::telemetry
