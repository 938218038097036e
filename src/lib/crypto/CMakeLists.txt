bookstore_library(NAME crypto LAYER 1
  HDRS aead.h certificate.h customer_token.h hash.h key_ring.h platform_key.h secret.h
  SRCS aead.cc certificate.cc customer_token.cc hash.cc key_ring.cc platform_key.cc secret.cc
  DEPS base
  EXTERNAL absl openssl)

bookstore_test(NAME crypto_test LABELS fast pure SRCS aead_test.cc certificate_test.cc crypto_test.cc customer_token_test.cc key_ring_test.cc DEPS crypto
  EXTERNAL rapidcheck)
