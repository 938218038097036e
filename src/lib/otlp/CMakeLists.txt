bookstore_library(NAME otlp LAYER 2
  HDRS collector_client.h config.h exporter.h
  SRCS collector_client.cc config.cc exporter.cc
  DEPS base contracts http_user_agent telemetry
  EXTERNAL absl threads)

bookstore_test(NAME otlp_test DEPS http otlp SRCS config_test.cc exporter_test.cc)
