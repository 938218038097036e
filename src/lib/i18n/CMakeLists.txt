bookstore_library(NAME i18n LAYER 0
  HDRS locale_data.h
  SRCS locale_data.cc
  EXTERNAL icu)

bookstore_test(NAME i18n_test LABELS fast pure DEPS i18n SRCS locale_data_test.cc)
