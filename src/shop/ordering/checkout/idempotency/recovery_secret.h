#pragma once

#include <string>
#include <string_view>

// The Recovery-Secret header (ADR 62). A client sends it with a checkout, and again with the lookup
// by idempotency key if the response was lost. It proves that the lookup comes from the buyer,
// which the key does not: clients log keys and derive them from order numbers.
namespace bookstore::checkout {

// The `detail` of the problem `recovery_secret_invalid`.
inline constexpr std::string_view kRecoverySecretHint =
    "Send 32 random bytes as 64 lowercase hexadecimal digits, such as the output of `openssl rand "
    "-hex 32`, that are unrelated to the Idempotency-Key.";

// Returns true if `secret` is empty (the header is optional) or has the required form: 64 lowercase
// hexadecimal digits, at least 10 of them different, that neither contain nor are part of
// `idempotency_key`. This rejects counters and padding, but cannot prove randomness. A random
// secret is rejected with a probability of about 1e-12.
bool valid_recovery_secret(std::string_view secret, std::string_view idempotency_key);

// Returns the 32 bytes that are stored in place of `secret`, or "" if it is empty. The result
// depends on the key, so that a secret that is used twice does not link two orders.
std::string recovery_hash(std::string_view secret, std::string_view idempotency_key);

}  // namespace bookstore::checkout
