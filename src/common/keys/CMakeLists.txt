bookstore_library(NAME keys
  HDRS customer_token.h platform_key.h
  SRCS customer_token.cc platform_key.cc
  DEPS base crypto ids)

bookstore_test(NAME keys_test LABELS fast pure DEPS keys EXTERNAL rapidcheck
  SRCS customer_token_test.cc platform_key_test.cc)
