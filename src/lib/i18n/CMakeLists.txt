bookstore_library(NAME i18n LAYER 0
  HDRS locale_data.h
  SRCS locale_data.cc
  EXTERNAL icu)

bookstore_test(NAME i18n_test LABELS fast pure DEPS i18n SRCS locale_data_test.cc)
bookstore_command_test(NAME i18n_image_data_test LABELS fast BUILDS i18n_test
  COMMAND deploy/image/trim_icu_data_test.sh $<TARGET_FILE:i18n_test>)
