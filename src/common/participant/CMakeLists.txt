bookstore_library(NAME participant_core
  HDRS result.h
  SRCS result.cc
  DEPS base causality ids
  EXTERNAL absl)

bookstore_library(NAME participant
  HDRS service.h
  SRCS service.cc
  DEPS base causality contracts participant_core rpc telemetry)
