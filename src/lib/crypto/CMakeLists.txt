bookstore_library(NAME crypto LAYER 1
  HDRS certificate.h customer_token.h hash.h platform_key.h seal.h secret.h
  SRCS certificate.cc customer_token.cc hash.cc platform_key.cc seal.cc secret.cc
  DEPS base
  EXTERNAL absl openssl)

bookstore_test(NAME crypto_test LABELS fast pure SRCS certificate_test.cc crypto_test.cc customer_token_test.cc DEPS crypto
  EXTERNAL rapidcheck)
