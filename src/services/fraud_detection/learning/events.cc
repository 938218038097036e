#include "fraud_detection/learning/events.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "absl/container/flat_hash_map.h"
#include "absl/strings/ascii.h"
#include "base/ip_address.h"
#include "base/status.h"
#include "fraud_detection/tables.h"
#include "money/money.h"

namespace bookstore::fraud_detection {

const char kEventFileHelp[] =
    R"(A file of events is CSV or TSV, plain or gzipped, with a header line and one order per line.
Required columns:
  time          RFC 3339, YYYY-MM-DD or Unix seconds. Alternatives: gap (seconds since the
                previous line) or minute (minutes since the start).
  amount        such as 12.45. Alternatives in minor units: amount_minor, cents, pence (GBP).
  card          any identifier of the card. Alternative: customer, which also stands for a
                missing email or address column.
Optional columns, whose fields may be empty:
  fraud         1 or 0. Alternatives: is_fraud, chargeback, or scenario (0 means genuine).
  known_at      when the fraud became known; without it, the label delay applies
  email, address, recipient, network (or ip or terminal)   identifiers
  currency, country, shipping_country, ip_country, card_bin
  items (or units), quantity_max (or units_max)
  express, known_card, declined                            1 or 0)";

namespace {

using Row = learning::DataFile::Row;
using Column = std::optional<size_t>;

// The limits keep sums of times and amounts far from overflow.
constexpr int64_t kEventAmountMinorMax = 1'000'000'000'000;
constexpr int64_t kEventTimeMaxMs = 253'402'300'799'999;  // The end of the year 9999.
constexpr int64_t kEventQuantityMax = 1'000'000'000;

std::string upper_case_field(const Row& row, Column column) {
  return column ? absl::AsciiStrToUpper(base::absl_view(row.text(*column))) : "";
}

absl::StatusOr<bool> flag_field(const Row& row, Column column) {
  if (!column || row.text(*column).empty()) return false;
  return row.boolean(*column);
}

absl::StatusOr<int64_t> integer_field(const Row& row, size_t column, int64_t maximum) {
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t value, row.integer(column));
  if (value >= 0 && value <= maximum) return value;
  return row.error(column, "must be between 0 and " + std::to_string(maximum));
}

absl::StatusOr<uint32_t> quantity_field(const Row& row, Column column) {
  if (!column || row.text(*column).empty()) return 0;
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t value, integer_field(row, *column, kEventQuantityMax));
  return static_cast<uint32_t>(value);
}

// Converts the rows of one file, in their order, to events.
class EventReader {
 public:
  EventReader(const learning::DataFile& file, const EventFileOptions& options)
      : file_(file), options_(options), previous_ms_(options.start_ms) {}

  absl::Status check_required_columns() const {
    BOOKSTORE_RETURN_IF_ERROR(file_.require_column({"time", "gap", "minute"}).status());
    BOOKSTORE_RETURN_IF_ERROR(
        file_.require_column({"amount", "amount_minor", "cents", "pence"}).status());
    return file_.require_column({"card", "customer"}).status();
  }

  bool has_labels() const { return fraud_ || scenario_; }

  absl::StatusOr<Event> read(const Row& row) {
    Event event;
    BOOKSTORE_ASSIGN_OR_RETURN(event.at_ms, read_time(row));
    BOOKSTORE_RETURN_IF_ERROR(read_amount(row, event));
    BOOKSTORE_RETURN_IF_ERROR(read_label(row, event));
    BOOKSTORE_ASSIGN_OR_RETURN(event.items, quantity_field(row, items_));
    BOOKSTORE_ASSIGN_OR_RETURN(event.quantity_max, quantity_field(row, quantity_max_));
    BOOKSTORE_ASSIGN_OR_RETURN(event.express, flag_field(row, express_));
    BOOKSTORE_ASSIGN_OR_RETURN(event.known_card, flag_field(row, known_card_));
    BOOKSTORE_ASSIGN_OR_RETURN(event.declined, flag_field(row, declined_));
    event.country = upper_case_field(row, country_);
    event.shipping_country = upper_case_field(row, shipping_country_);
    event.ip_country = upper_case_field(row, ip_country_);
    event.card_bin = upper_case_field(row, card_bin_);
    read_subjects(row, event);
    return event;
  }

 private:
  absl::StatusOr<base::WallMs> read_time(const Row& row) {
    if (time_) return row.time_ms(*time_);
    const size_t column = gap_ ? *gap_ : *minute_;
    const base::DurationMs unit_ms = gap_ ? kSecondMs : kMinuteMs;
    const base::WallMs origin_ms = gap_ ? previous_ms_ : options_.start_ms;
    BOOKSTORE_ASSIGN_OR_RETURN(const int64_t units,
                               integer_field(row, column, (kEventTimeMaxMs - origin_ms) / unit_ms));
    previous_ms_ = origin_ms + units * unit_ms;
    return previous_ms_;
  }

  absl::Status read_amount(const Row& row, Event& event) const {
    event.currency = upper_case_field(row, currency_);
    if (event.currency.empty()) event.currency = in_pence_ ? "GBP" : options_.currency;
    const std::optional<int> decimals = money::currency_decimals(event.currency);
    if (!decimals) return row.error(*currency_, "must be an ISO 4217 code, such as EUR");
    if (amount_minor_) {
      BOOKSTORE_ASSIGN_OR_RETURN(event.amount_minor,
                                 integer_field(row, *amount_minor_, kEventAmountMinorMax));
      return absl::OkStatus();
    }
    BOOKSTORE_ASSIGN_OR_RETURN(const double amount, row.number(*amount_));
    const double minor = amount * std::pow(10, *decimals);
    if (minor < 0 || minor > kEventAmountMinorMax) {
      return row.error(*amount_, "must be between 0 and 10^12 minor units");
    }
    event.amount_minor = std::llround(minor);
    return absl::OkStatus();
  }

  absl::Status read_label(const Row& row, Event& event) const {
    BOOKSTORE_ASSIGN_OR_RETURN(event.fraud, flag_field(row, fraud_));
    if (!fraud_) {
      BOOKSTORE_ASSIGN_OR_RETURN(const uint32_t scenario, quantity_field(row, scenario_));
      event.fraud = scenario > 0;
    }
    if (!event.fraud || !known_at_ || row.text(*known_at_).empty()) return absl::OkStatus();
    BOOKSTORE_ASSIGN_OR_RETURN(event.known_ms, row.time_ms(*known_at_));
    // A date without a time is the start of its day, which can precede an order of that day.
    if (*event.known_ms < event.at_ms - event.at_ms % kDayMs) {
      return row.error(*known_at_, "must not be before the order");
    }
    event.known_ms = std::max(*event.known_ms, event.at_ms);
    return absl::OkStatus();
  }

  // Like the service, ignores published test cards and local addresses, and reduces an IP address
  // to its network.
  void read_subjects(const Row& row, Event& event) {
    for (size_t index = 0; index < kSubjectCount; ++index) {
      if (!subjects_[index]) continue;
      const auto subject = static_cast<Subject>(index);
      std::string text(row.text(*subjects_[index]));
      if (text.empty() || (subject == Subject::kCard && is_public_test_card(event.card_bin)))
        continue;
      if (subject == Subject::kEmail) {
        text = mailbox_of(text);
        if (const std::string domain = email_domain(text); !domain.empty())
          event.email = "@" + domain;
      }
      if (const auto ip =
              subject == Subject::kNetwork ? base::IpAddress::parse(text) : std::nullopt) {
        if (ip->is_local()) continue;
        const auto bytes = ip->network(ip->is_ipv4() ? kIpv4NetworkBits : kIpv6NetworkBits).bytes();
        text.assign(bytes.begin(), bytes.end());
      }
      event.keys[index] = keys_.try_emplace(std::move(text), keys_.size() + 1).first->second;
    }
  }

  const learning::DataFile& file_;
  const EventFileOptions& options_;
  base::WallMs previous_ms_;
  absl::flat_hash_map<std::string, SubjectKey> keys_;

  const Column time_ = file_.find_column({"time"});
  const Column gap_ = file_.find_column({"gap"});
  const Column minute_ = file_.find_column({"minute"});
  const Column amount_ = file_.find_column({"amount"});
  const Column amount_minor_ = file_.find_column({"amount_minor", "cents", "pence"});
  const bool in_pence_ = amount_minor_ && amount_minor_ == file_.find_column({"pence"});
  const Column currency_ = file_.find_column({"currency"});
  const Column fraud_ = file_.find_column({"fraud", "is_fraud", "chargeback"});
  const Column scenario_ = file_.find_column({"scenario"});
  const Column known_at_ = file_.find_column({"known_at"});
  // A file with `units` may use `items` for the list of the ordered items.
  const Column items_ = file_.find_column({"units", "items"});
  const Column quantity_max_ = file_.find_column({"quantity_max", "units_max"});
  const Column express_ = file_.find_column({"express"});
  const Column known_card_ = file_.find_column({"known_card"});
  const Column declined_ = file_.find_column({"declined"});
  const Column country_ = file_.find_column({"country"});
  const Column shipping_country_ = file_.find_column({"shipping_country"});
  const Column ip_country_ = file_.find_column({"ip_country"});
  const Column card_bin_ = file_.find_column({"card_bin"});
  // Indexed by Subject.
  const std::array<Column, kSubjectCount> subjects_ = {
      file_.find_column({"card", "customer"}), file_.find_column({"email", "customer"}),
      file_.find_column({"address", "customer"}), file_.find_column({"network", "ip", "terminal"}),
      file_.find_column({"recipient"})};
};

Order order_of_event(const Event& event) {
  return {.email = event.email,
          .country = event.country,
          .shipping_country = event.shipping_country,
          .currency = event.currency,
          .amount_minor = event.amount_minor,
          .quantity_max = event.quantity_max,
          .items = event.items,
          .express = event.express,
          .card_bin = event.card_bin,
          .ip_country = event.ip_country,
          .at_ms = event.at_ms,
          .known_card = event.known_card};
}

}  // namespace

absl::StatusOr<std::vector<Event>> read_events(const learning::DataFile& file,
                                               const EventFileOptions& options) {
  if (!money::currency_decimals(options.currency)) {
    return absl::InvalidArgumentError("the default currency must be an ISO 4217 code, such as EUR");
  }
  if (options.start_ms < 0 || options.start_ms > kEventTimeMaxMs) {
    return absl::InvalidArgumentError("the start time must be between 1970 and 9999");
  }
  EventReader reader(file, options);
  BOOKSTORE_RETURN_IF_ERROR(reader.check_required_columns());
  std::vector<Event> events;
  BOOKSTORE_RETURN_IF_ERROR(file.for_each_row([&](const Row& row) -> absl::Status {
    BOOKSTORE_ASSIGN_OR_RETURN(Event event, reader.read(row));
    events.push_back(std::move(event));
    return absl::OkStatus();
  }));
  if (events.empty()) return absl::InvalidArgumentError(file.name() + " has no events");
  if (!std::ranges::is_sorted(events, {}, &Event::at_ms)) {
    std::ranges::stable_sort(events, {}, &Event::at_ms);
  }
  return events;
}

bool has_label_column(const learning::DataFile& file) {
  const EventFileOptions options;
  return EventReader(file, options).has_labels();
}

std::vector<Example> replay(std::span<const Event> events, const ReplayOptions& options) {
  Counters counters({});
  EvidenceIndex index;
  // Frauds by the time at which they become known. Adding them to the index earlier could displace
  // known ones.
  std::multimap<base::WallMs, ConfirmedFraud> pending;
  std::vector<Example> examples;
  examples.reserve(static_cast<size_t>(std::ranges::count_if(events, [&](const Event& event) {
    return event.at_ms >= options.from_ms && event.at_ms < options.until_ms;
  })));
  uint64_t intent = 0;
  for (const Event& event : events) {
    if (event.at_ms >= options.until_ms) break;
    for (; !pending.empty() && pending.begin()->first <= event.at_ms;
         pending.erase(pending.begin())) {
      index.add(pending.begin()->second);
    }
    ++intent;
    const Attempt attempt{.intent = intent,
                          .order_key = intent,
                          .at_ms = event.at_ms,
                          .keys = event.keys,
                          .currency = pack_currency(event.currency),
                          .amount_minor = event.amount_minor};
    counters.record(attempt);
    const base::WallMs known_ms =
        event.fraud ? event.known_ms.value_or(event.at_ms + options.label_delay_ms) : 0;
    if (event.at_ms >= options.from_ms) {
      examples.push_back(
          {.at_ms = event.at_ms,
           .card = event.keys[static_cast<size_t>(Subject::kCard)],
           .fraud = event.fraud,
           .known_ms = known_ms,
           .features = features_of(order_of_event(event), counters.get_counts(attempt, event.at_ms),
                                   index.find(event.keys, event.at_ms), options.rates)});
    }
    if (event.declined) counters.decline(intent, event.at_ms);
    if (event.fraud)
      pending.emplace(known_ms, ConfirmedFraud{.keys = event.keys, .known_ms = known_ms});
  }
  return examples;
}

}  // namespace bookstore::fraud_detection
