# Stripe's requests and responses, the rate limit and the account's health. No I/O.
bookstore_library(NAME stripe_core
  HDRS account_health.h rate_limiter.h requests.h responses.h
  SRCS account_health.cc rate_limiter.cc requests.cc responses.cc
  DEPS base http_core ids json payment_core selling_core
  EXTERNAL absl)

bookstore_library(NAME stripe
  HDRS client.h stripe_config.h stripe_options.h stripe_provider.h
  SRCS client.cc stripe_options.cc stripe_provider.cc
  DEPS base crypto http keys payment_core process_core selling_core stripe_core telemetry
  EXTERNAL absl threads)

bookstore_test(NAME stripe_test DEPS configuration payment_intent_contract stripe
  SRCS account_health_test.cc rate_limiter_test.cc requests_test.cc responses_test.cc
       stripe_contract_test.cc stripe_options_test.cc stripe_provider_test.cc)
