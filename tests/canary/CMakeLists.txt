# Sends marked card numbers through a real platform, then searches everything it wrote for them.
bookstore_test(NAME canary_scanner_test LABELS fast pure DEPS base
  SRCS secret_scanner.cc secret_scanner_test.cc)
bookstore_test(NAME canary_test LABELS canary slice TIMEOUT 600 DEPS integration_harness
  SRCS canary_test.cc secret_scanner.cc)
