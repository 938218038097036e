set(source "${CMAKE_SOURCE_DIR}/proto/bookstore/otlp/v1/otlp.proto")
set(out "${CMAKE_CURRENT_BINARY_DIR}/bookstore/otlp/v1/otlp")
add_custom_command(OUTPUT "${out}.pb.cc" "${out}.pb.h"
  COMMAND protobuf::protoc --proto_path "${CMAKE_SOURCE_DIR}/proto"
          --cpp_out "${CMAKE_CURRENT_BINARY_DIR}" "${source}"
  DEPENDS "${source}" VERBATIM)
add_custom_target(otlp_header DEPENDS "${out}.pb.h")

bookstore_library(NAME otlp_messages SRCS "${out}.pb.cc" DEPS base EXTERNAL protobuf)
target_compile_options(otlp_messages PRIVATE -w)
set_target_properties(otlp_messages PROPERTIES UNITY_BUILD OFF)
target_include_directories(otlp_messages SYSTEM PUBLIC "${CMAKE_CURRENT_BINARY_DIR}")

bookstore_library(NAME otlp
  HDRS config.h exporter.h
  SRCS config.cc exporter.cc
  DEPS base http_user_agent otlp_messages telemetry
  EXTERNAL absl threads)

bookstore_test(NAME otlp_test DEPS http otlp SRCS config_test.cc exporter_test.cc)
