bookstore_library(NAME participant_core LAYER 2
  HDRS result.h
  SRCS result.cc
  DEPS base causality ids
  EXTERNAL absl)

bookstore_library(NAME participant LAYER 3
  HDRS service.h
  SRCS service.cc
  DEPS base causality contracts participant_core rpc telemetry)
