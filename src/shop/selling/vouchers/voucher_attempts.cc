#include "selling/vouchers/voucher_attempts.h"

#include <algorithm>
#include <cstring>

#include "base/ip_address.h"
#include "base/random.h"
#include "crypto/hash.h"

namespace bookstore::selling {
namespace {

std::string random_hash_key() {
  base::SystemRandom random;
  return std::to_string(random.next()) + "." + std::to_string(random.next());
}

}  // namespace

VoucherAttempts::VoucherAttempts(const base::Clock& clock, telemetry::Registry& metrics)
    : clock_(clock),
      hash_key_(random_hash_key()),
      unknown_(metrics.counter("bookstore_voucher_codes_unknown_total",
                               "Quotes and checkouts with an unknown voucher code.")),
      limited_(
          metrics.counter("bookstore_voucher_tries_limited_total",
                          "Quotes and checkouts rejected after too many unknown voucher codes.")) {}

base::DurationMs VoucherAttempts::admit(std::string_view client_ip, bool known) {
  const uint64_t client = key_of(client_ip, 32, 64), network = key_of(client_ip, 24, 48);
  const std::lock_guard lock(mutex_);
  const base::SteadyMs now_ms = clock_.steady_ms();
  const base::DurationMs wait_ms =
      std::max(clients_.wait_ms(client, now_ms), networks_.wait_ms(network, now_ms));
  if (wait_ms > 0) {
    limited_.increment();
  } else if (!known) {
    unknown_.increment();
    const bool under_attack = shop_.take(0, 1, now_ms) > 0;
    clients_.charge(client, under_attack ? kCostUnderAttack : 1, now_ms);
    networks_.charge(network, 1, now_ms);
  }
  return wait_ms;
}

uint64_t VoucherAttempts::key_of(std::string_view client_ip, int ipv4_bits, int ipv6_bits) const {
  const base::IpAddress address = base::IpAddress::parse(client_ip).value_or(base::IpAddress());
  const auto bytes = address.network(address.is_ipv4() ? ipv4_bits : ipv6_bits).bytes();
  const std::string digest =
      crypto::hmac_sha256(hash_key_, std::string(bytes.begin(), bytes.end()));
  uint64_t key = 0;
  std::memcpy(&key, digest.data(), sizeof key);
  return key;
}

}  // namespace bookstore::selling
