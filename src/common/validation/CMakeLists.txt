bookstore_library(NAME validation PROFILE cpu_bound
  HDRS address.h card.h country.h field_error.h postal_code.h text.h
  SRCS address.cc card.cc country.cc postal_code.cc
  DEPS base
  EXTERNAL re2)

bookstore_test(NAME validation_test LABELS fast pure
  DEPS validation EXTERNAL rapidcheck
  SRCS address_test.cc card_test.cc country_test.cc postal_code_test.cc)

bookstore_test(NAME validation_allocation_test LABELS fast pure
  DEPS validation SRCS allocation_test.cc)
