bookstore_library(NAME json PROFILE cpu_bound
  HDRS encode.h field.h fwd.h json.h problem.h
  SRCS field.cc json.cc parse.cc problem.cc write.cc
  DEPS base
  EXTERNAL absl boost)

bookstore_test(NAME json_test LABELS fast pure DEPS json EXTERNAL rapidcheck
  SRCS encode_test.cc field_test.cc parse_test.cc write_test.cc)
