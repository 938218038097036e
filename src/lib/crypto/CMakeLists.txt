bookstore_library(NAME crypto
  HDRS aead.h certificate.h hash.h secret.h
  SRCS aead.cc certificate.cc hash.cc secret.cc
  DEPS base
  EXTERNAL absl openssl)

bookstore_test(NAME crypto_test LABELS fast pure SRCS aead_test.cc certificate_test.cc crypto_test.cc DEPS crypto
  EXTERNAL rapidcheck)
