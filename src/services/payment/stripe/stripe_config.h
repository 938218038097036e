#pragma once

#include <cstdint>
#include <string>

#include "crypto/secret.h"
#include "payment/change_permit.h"
#include "selling/payment_provider.h"

namespace bookstore::payment::stripe {

// How to reach a Stripe account. read_config() (stripe_options.h) returns a valid one.
struct Config {
  selling::PaymentProvider mode = selling::PaymentProvider::kStripeTest;
  crypto::Secret secret_key;
  std::string api_url;  // Without "/v1" and without a trailing slash.
  std::string shop_id;
  int64_t requests_per_second = 20;
  ChangePermit permit = permit_all;
};

}  // namespace bookstore::payment::stripe
