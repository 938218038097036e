bookstore_library(NAME i18n
  HDRS locale_data.h
  SRCS locale_data.cc
  EXTERNAL icu)

bookstore_test(NAME i18n_test LABELS fast pure DEPS i18n SRCS locale_data_test.cc)
# The image contains Debian's ICU. That of conda-forge lacks the tools that trim the data.
if(ICU_INCLUDE_DIR STREQUAL "/usr/include")
  bookstore_command_test(NAME i18n_image_data_test LABELS fast BUILDS i18n_test
    COMMAND deploy/image/trim_icu_data_test.sh $<TARGET_FILE:i18n_test>)
endif()
