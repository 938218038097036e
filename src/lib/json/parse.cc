#include <algorithm>
#include <boost/container/pmr/memory_resource.hpp>
#include <boost/json/basic_parser_impl.hpp>
#include <boost/json/value_stack.hpp>
#include <charconv>
#include <cmath>
#include <cstring>
#include <new>
#include <set>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"
#include "json/json.h"

namespace bookstore::json {
namespace {

namespace bj = boost::json;
using boost::container::pmr::memory_resource;
using boost::system::error_code;

constexpr int64_t kMaxExactInteger = int64_t{1} << 53;

// A heap memory resource that zeroes memory before freeing it.
class WipingResource final : public memory_resource {
  // Ignores the alignment, because Boost.JSON passes different values when it allocates and frees a
  // key. No part of a document needs more than the default alignment of operator new.
  void* do_allocate(std::size_t bytes, std::size_t alignment) override {
    BOOKSTORE_CHECK(alignment <= __STDCPP_DEFAULT_NEW_ALIGNMENT__, alignment);
    return ::operator new(bytes);
  }
  void do_deallocate(void* memory, std::size_t bytes, std::size_t) override {
    explicit_bzero(memory, bytes);
    ::operator delete(memory);
  }
  bool do_is_equal(const memory_resource& other) const noexcept override { return this == &other; }
};

// The resource is never destroyed, because values may outlive main().
WipingResource& wiping_resource() {
  static WipingResource& resource = *new WipingResource;
  return resource;
}

// A SAX handler that builds the value on a stack, like Boost.JSON's own parser, and enforces the
// additional rules of parse(). After a violation, error_message() names the rule; the Boost error
// code only stops the parser.
class StrictHandler {
 public:
  // NOLINTBEGIN(readability-identifier-naming): Boost.JSON requires these names.
  static constexpr std::size_t max_object_size = bj::object::max_size();
  static constexpr std::size_t max_array_size = bj::array::max_size();
  static constexpr std::size_t max_key_size = bj::string::max_size();
  static constexpr std::size_t max_string_size = bj::string::max_size();
  // NOLINTEND(readability-identifier-naming)

  explicit StrictHandler(bool round_large_numbers)
      : stack_(bj::storage_ptr(&wiping_resource())), round_large_numbers_(round_large_numbers) {
    stack_.reset(bj::storage_ptr(&wiping_resource()));
  }
  bj::value release() { return stack_.release(); }
  std::string_view error_message() const { return error_message_; }

  bool on_document_begin(error_code&) { return true; }
  bool on_document_end(error_code&) { return true; }
  bool on_array_begin(error_code&) { return true; }
  bool on_array_end(std::size_t size, error_code&) {
    stack_.push_array(size);
    return true;
  }
  bool on_object_begin(error_code&) {
    keys_.emplace_back();
    return true;
  }
  bool on_object_end(std::size_t size, error_code&) {
    keys_.pop_back();
    stack_.push_object(size);
    return true;
  }
  bool on_key_part(bj::string_view part, std::size_t, error_code&) {
    key_.append(part.data(), part.size());
    stack_.push_chars(part);
    return true;
  }
  bool on_key(bj::string_view part, std::size_t, error_code& error) {
    key_.append(part.data(), part.size());
    const bool added = keys_.back().insert(std::move(key_)).second;
    key_.clear();
    if (!added) return reject("duplicate key", error);
    stack_.push_key(part);
    return true;
  }
  bool on_string_part(bj::string_view part, std::size_t, error_code&) {
    stack_.push_chars(part);
    return true;
  }
  bool on_string(bj::string_view part, std::size_t, error_code&) {
    stack_.push_string(part);
    return true;
  }
  bool on_number_part(bj::string_view part, error_code&) {
    number_.append(part.data(), part.size());
    return true;
  }
  bool on_int64(int64_t number, bj::string_view, error_code& error) {
    wipe(number_);
    if (number > kMaxExactInteger || number < -kMaxExactInteger) {
      return on_large_number(static_cast<double>(number), error);
    }
    stack_.push_int64(number);
    return true;
  }
  bool on_uint64(uint64_t number, bj::string_view, error_code& error) {
    wipe(number_);
    return on_large_number(static_cast<double>(number),
                           error);  // Called only for values above INT64_MAX.
  }
  bool on_double(double number, bj::string_view part, error_code& error) {
    if (!std::isfinite(number)) return reject(kNumberTooLarge, error);
    // Parse the number again with std::from_chars. Boost.JSON's conversion can be wrong in the last
    // bits, which would break round trips. On underflow, its result of zero is kept.
    number_.append(part.data(), part.size());
    std::from_chars(number_.data(), number_.data() + number_.size(), number);
    wipe(number_);
    if (std::abs(number) > static_cast<double>(kMaxExactInteger))
      return on_large_number(number, error);
    if (number == 0) {
      stack_.push_int64(0);  // Normalise 0.0 and -0.0 to the integer 0.
    } else {
      stack_.push_double(number);
    }
    return true;
  }
  bool on_bool(bool value, error_code&) {
    stack_.push_bool(value);
    return true;
  }
  bool on_null(error_code&) {
    stack_.push_null();
    return true;
  }
  bool on_comment_part(bj::string_view, error_code&) { return true; }
  bool on_comment(bj::string_view, error_code&) { return true; }

 private:
  static constexpr std::string_view kNumberTooLarge = "number beyond 2^53";

  bool on_large_number(double number, error_code& error) {
    if (!round_large_numbers_) return reject(kNumberTooLarge, error);
    stack_.push_double(number);
    return true;
  }
  bool reject(std::string_view message, error_code& error) {
    error_message_ = message;
    error = bj::error::syntax;
    return false;
  }

  bj::value_stack stack_;
  const bool round_large_numbers_;
  std::vector<std::set<std::string>> keys_;  // Keys seen in each open object.
  std::string key_;                          // The key being read.
  std::string number_;                       // The number being read.
  std::string_view error_message_;
};

}  // namespace

absl::StatusOr<Value> parse(std::string_view text, const Limits& limits) {
  if (text.size() > limits.max_bytes) {
    return absl::InvalidArgumentError(absl::StrCat("longer than ", limits.max_bytes, " bytes"));
  }
  bj::parse_options options;
  options.max_depth = limits.max_depth;
  bj::basic_parser<StrictHandler> parser(options, limits.round_large_numbers);
  error_code error;
  const std::size_t read = parser.write_some(/*more=*/false, text.data(), text.size(), error);
  if (!error && read < text.size()) error = bj::error::extra_data;
  if (!error) return parser.handler().release();
  const std::string position =
      limits.report_line_number
          ? absl::StrCat(" in line ", 1 + std::ranges::count(text.substr(0, read), '\n'))
          : absl::StrCat(" at byte ", read);
  const std::string_view rule_violation = parser.handler().error_message();
  return absl::InvalidArgumentError(absl::StrCat(
      rule_violation.empty() ? error.message() : std::string(rule_violation), position));
}

}  // namespace bookstore::json
