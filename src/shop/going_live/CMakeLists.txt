bookstore_library(NAME going_live
  HDRS going_live.h
  SRCS going_live.cc
  DEPS base catalogue catalogue_formats postgres
  EXTERNAL absl)
