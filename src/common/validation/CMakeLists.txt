bookstore_library(NAME validation LAYER 1 PROFILE cpu_bound
  HDRS address.h card.h card_brand.h country.h customer.h field_error.h line.h postal_code.h postal_pattern.h text.h
  SRCS address.cc card.cc card_brand.cc country.cc customer.cc postal_code.cc postal_pattern.cc
  DEPS base
  EXTERNAL re2)

bookstore_test(NAME validation_test LABELS fast pure
  DEPS validation EXTERNAL rapidcheck
  SRCS address_test.cc card_brand_test.cc card_test.cc country_test.cc customer_test.cc postal_code_test.cc
       postal_pattern_test.cc)

bookstore_test(NAME validation_allocation_test LABELS fast pure
  DEPS validation SRCS allocation_test.cc)
