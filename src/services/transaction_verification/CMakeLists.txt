bookstore_library(NAME transaction_verification
  HDRS service.h
  SRCS service.cc
  DEPS base checkers contracts rpc telemetry validation)

bookstore_test(NAME transaction_verification_test DEPS checkers transaction_verification
  SRCS service_test.cc)
