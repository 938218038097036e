# Sends marked card numbers through a real platform, then searches everything it wrote for them.
# The scanner is a library because tests are compiled without optimisation.
bookstore_fakes(secret_scanner SRCS secret_scanner.cc DEPS base)
bookstore_test(NAME canary_scanner_test LABELS fast pure DEPS secret_scanner SRCS secret_scanner_test.cc)
bookstore_test(NAME canary_test LABELS security slice TIMEOUT 600 DEPS integration_harness secret_scanner
  SRCS canary_test.cc)
