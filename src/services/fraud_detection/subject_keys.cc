#include "fraud_detection/subject_keys.h"

#include <cstring>
#include <mutex>
#include <string>

#include "base/text/fold.h"
#include "crypto/hash.h"
#include "fraud_detection/tables.h"
#include "keys/platform_key.h"

namespace bookstore::fraud_detection {

SubjectKeys::SubjectKeys(const crypto::Secret& fraud_key) {
  replace(fraud_key);
}

void SubjectKeys::replace(const crypto::Secret& fraud_key) {
  crypto::Secret key = keys::derive_key(fraud_key, "fraud counters");
  const std::lock_guard lock(mutex_);
  key_ = std::move(key);
}

SubjectKey SubjectKeys::card(std::string_view hmac) const {
  return hmac.empty() ? kNoSubject : key('c', hmac);
}

uint64_t SubjectKeys::from_hmac(std::string_view hmac) {
  uint64_t key = 0;
  if (hmac.size() < sizeof key) return kNoSubject;
  std::memcpy(&key, hmac.data(), sizeof key);
  return key == kNoSubject ? 1 : key;
}

uint64_t SubjectKeys::key(char kind, std::string_view text) const {
  std::string message(1, kind);
  message += text;
  const std::shared_lock lock(mutex_);
  return from_hmac(crypto::hmac_sha256(key_.reveal(), message));
}

SubjectKey SubjectKeys::email(std::string_view email) const {
  return email.empty() ? kNoSubject : key('e', mailbox_of(email));
}

SubjectKey SubjectKeys::address(const contracts::common::Address& address) const {
  return recipient("", address);
}

SubjectKey SubjectKeys::recipient(std::string_view name,
                                  const contracts::common::Address& address) const {
  std::string text = base::folded_letters_and_digits(address.line1());
  if (text.empty()) return kNoSubject;
  for (const std::string_view part :
       {std::string_view(address.line2()), std::string_view(address.city()),
        std::string_view(address.region()), std::string_view(address.postal_code()),
        std::string_view(address.country()), name}) {
    text += '\n';
    text += base::folded_letters_and_digits(part);
  }
  return key('a', text);
}

SubjectKey SubjectKeys::network(const base::IpAddress& address) const {
  const auto bytes =
      address.network(address.is_ipv4() ? kIpv4NetworkBits : kIpv6NetworkBits).bytes();
  return key('n', {reinterpret_cast<const char*>(bytes.data()), bytes.size()});
}

uint64_t SubjectKeys::order(std::string_view order_id) const {
  return key('o', order_id);
}

}  // namespace bookstore::fraud_detection
