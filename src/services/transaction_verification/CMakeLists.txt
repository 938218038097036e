# Validation of cards, addresses and customers before payment: a pure core and the gRPC service.
bookstore_library(NAME transaction_verification_core LAYER 1 PROFILE cpu_bound
  HDRS address.h card.h card_brand.h country.h customer.h field_error.h line.h postal_code.h postal_pattern.h text.h
  SRCS address.cc card.cc card_brand.cc country.cc customer.cc postal_code.cc postal_pattern.cc
  DEPS base
  EXTERNAL re2)

bookstore_test(NAME transaction_verification_core_test LABELS fast pure
  DEPS transaction_verification_core EXTERNAL rapidcheck
  SRCS address_test.cc card_brand_test.cc card_test.cc country_test.cc customer_test.cc postal_code_test.cc
       postal_pattern_test.cc)

bookstore_test(NAME transaction_verification_allocation_test LABELS fast pure
  DEPS transaction_verification_core SRCS allocation_test.cc)

bookstore_library(NAME transaction_verification LAYER 4
  HDRS service.h
  SRCS service.cc
  DEPS base contracts rpc telemetry transaction_verification_core)

bookstore_test(NAME transaction_verification_test DEPS transaction_verification
  SRCS service_test.cc)
