#include "crash/crash_point.h"

#include <signal.h>
#include <unistd.h>

#include <charconv>
#include <cstdlib>

#include "base/check.h"
#include "base/file.h"

namespace bookstore::crash {
namespace {

constexpr std::string_view kBeforeSuffix = ".before";
constexpr std::string_view kAfterSuffix = ".after";

}  // namespace

std::string name_of(CrashPoint point) {
  return std::string(info(point.write).name) +
         std::string(point.side == CrashSide::kBefore ? kBeforeSuffix : kAfterSuffix);
}

std::optional<CrashPoint> parse_crash_point(std::string_view name) {
  for (const CrashPoint point : all_crash_points()) {
    if (name_of(point) == name) return point;
  }
  return std::nullopt;
}

std::vector<CrashPoint> all_crash_points() {
  std::vector<CrashPoint> all;
  for (size_t i = 0; i < kDurableWriteCount; ++i) {
    all.push_back({static_cast<DurableWrite>(i), CrashSide::kBefore});
    all.push_back({static_cast<DurableWrite>(i), CrashSide::kAfter});
  }
  return all;
}

std::optional<std::vector<CrashPlanStep>> parse_crash_plan(std::string_view text) {
  std::vector<CrashPlanStep> plan;
  while (!text.empty()) {
    const size_t end = text.find('\n');
    std::string_view line = text.substr(0, end);
    text.remove_prefix(end == text.npos ? text.size() : end + 1);
    if (line.empty() || line.front() == '#') continue;
    int hit_count = 1;
    if (const size_t colon = line.find(':'); colon != line.npos) {
      const std::string_view number = line.substr(colon + 1);
      const auto [rest, error] =
          std::from_chars(number.data(), number.data() + number.size(), hit_count);
      if (error != std::errc() || rest != number.data() + number.size() || hit_count < 1) {
        return std::nullopt;
      }
      line = line.substr(0, colon);
    }
    const auto point = parse_crash_point(line);
    if (!point) return std::nullopt;
    plan.push_back({*point, hit_count});
  }
  return plan;
}

std::filesystem::path CrashInjector::plan_file(const std::filesystem::path& folder) {
  return folder / "plan";
}

std::filesystem::path CrashInjector::fired_file(const std::filesystem::path& folder,
                                                size_t number) {
  return folder / ("fired-" + std::to_string(number));
}

bool CrashInjector::should_crash(CrashPoint point, size_t& number) {
  const std::lock_guard lock(mutex_);
  std::string text = base::read_file(plan_file(folder_)).value_or("");
  if (text != plan_) {
    plan_ = std::move(text);
    hits_.clear();
  }
  const auto plan = parse_crash_plan(plan_);
  BOOKSTORE_CHECK(plan.has_value(), "invalid crash plan: ", plan_);
  for (number = 1; number <= plan->size(); ++number) {
    if (std::filesystem::exists(fired_file(folder_, number))) continue;
    const CrashPlanStep& step = (*plan)[number - 1];
    return step.point == point && ++hits_[number] >= step.hit_count;
  }
  return false;
}

void CrashInjector::hit(CrashPoint point) {
  size_t number = 0;
  if (!should_crash(point, number)) return;
  const std::string marker = name_of(point) + " " + std::to_string(getpid()) + "\n";
  if (base::write_file(fired_file(folder_, number), marker, {.overwrite = false}).ok())
    raise(SIGKILL);
}

#ifdef BOOKSTORE_CRASH_POINTS
void hit_crash_point(CrashPoint point) {
  static CrashInjector* const injector = [] {
    const char* folder = std::getenv("BOOKSTORE_CRASH_FOLDER");
    return folder == nullptr ? nullptr : new CrashInjector(folder);
  }();
  if (injector != nullptr) injector->hit(point);
}
#endif

}  // namespace bookstore::crash
