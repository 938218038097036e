# The settings as values, prices and voucher rules. No I/O.
bookstore_library(NAME selling_core
  HDRS payment_provider.h
       pricing/cart.h
       settings/settings.h
       vouchers/voucher.h
  SRCS payment_provider.cc
       pricing/cart.cc
       settings/settings.cc
       vouchers/voucher.cc
  DEPS base
  EXTERNAL absl)

bookstore_test(NAME selling_core_test LABELS fast pure DEPS money selling_core EXTERNAL rapidcheck
  SRCS payment_provider_test.cc
       pricing/cart_test.cc
       settings/settings_test.cc
       vouchers/voucher_test.cc)

bookstore_library(NAME vouchers
  HDRS vouchers/voucher_attempts.h vouchers/voucher_store.h
  SRCS vouchers/voucher_attempts.cc vouchers/voucher_store.cc
  DEPS base crypto postgres resilience selling_core telemetry
  EXTERNAL absl threads)

bookstore_test(NAME vouchers_test LABELS fast DEPS vouchers SRCS vouchers/voucher_attempts_test.cc)
