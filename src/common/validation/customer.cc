#include "validation/customer.h"

#include <algorithm>

#include "validation/line.h"
#include "validation/text.h"

namespace bookstore::validation {
namespace {

constexpr size_t kEmailBytesMax = 254;  // RFC 5321 §4.5.3.1.3, without the angle brackets
constexpr size_t kEmailLocalBytesMax = 64;
constexpr size_t kDomainLabelBytesMax = 63;

constexpr LineErrors kName = line_errors("/customer/name", "The name is required.");
constexpr FieldError kEmailRequired{"/customer/email", "required",
                                    "An e-mail address is required."};
constexpr FieldError kEmailInvalid{"/customer/email", "invalid",
                                   "An e-mail address looks like name@example.com."};

void check_email(std::string_view email, FieldErrors& errors) {
  if (email.empty()) {
    errors.push_back(kEmailRequired);
  } else if (!plausible_email(email)) {
    errors.push_back(kEmailInvalid);
  }
}

bool beyond_ascii(char c) {
  return static_cast<unsigned char>(c) >= 0x80;
}

bool plausible_local(std::string_view local) {
  if (local.empty() || local.size() > kEmailLocalBytesMax) return false;
  if (local.front() == '.' || local.back() == '.') return false;
  if (local.find("..") != std::string_view::npos) return false;
  constexpr std::string_view kAtext = "!#$%&'*+-/=?^_`{|}~.";
  return std::all_of(local.begin(), local.end(), [&](char c) {
    return is_letter(c) || is_digit(c) || beyond_ascii(c) ||
           kAtext.find(c) != std::string_view::npos;
  });
}

bool plausible_label(std::string_view label) {
  if (label.empty() || label.size() > kDomainLabelBytesMax) return false;
  if (label.front() == '-' || label.back() == '-') return false;
  return std::all_of(label.begin(), label.end(), [](char c) {
    return is_letter(c) || is_digit(c) || beyond_ascii(c) || c == '-';
  });
}

}  // namespace

bool plausible_email(std::string_view email) {
  if (email.size() > kEmailBytesMax) return false;
  const size_t at = email.find('@');
  if (at == std::string_view::npos || !plausible_local(email.substr(0, at))) return false;
  std::string_view rest = email.substr(at + 1);
  size_t labels = 0;
  while (true) {
    const size_t dot = rest.find('.');
    const std::string_view label = rest.substr(0, dot);
    if (!plausible_label(label)) return false;
    ++labels;
    if (dot == std::string_view::npos) {
      return labels >= 2 && !std::all_of(label.begin(), label.end(), is_digit);
    }
    rest.remove_prefix(dot + 1);
  }
}

FieldErrors check_customer(std::string_view name, std::string_view email) {
  FieldErrors errors;
  check_line(kName, name, /*required=*/true, errors);
  check_email(email, errors);
  return errors;
}

}  // namespace bookstore::validation
