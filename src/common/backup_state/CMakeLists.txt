bookstore_library(NAME backup_state
  HDRS backup_state.h SRCS backup_state.cc
  DEPS base json postgres terminal EXTERNAL absl)
