# Generates the protobuf messages (NAME.pb.h) and the method constants (NAME.rpc.h) into the build
# folder. gRPC stubs are not generated; see docs/adr/0002.
set(protos
  bookstore/clean_up/v1/clean_up
  bookstore/common/v1/common
  bookstore/transaction_verification/v1/transaction_verification
  bookstore/fraud_detection/v1/fraud_detection
  bookstore/suggestions/v1/suggestions
  bookstore/inventory/v1/inventory
  bookstore/payment/v1/payment
  bookstore/rpc/v1/policy
  bookstore/order_executor/v1/order_executor
  bookstore/order_executor/v1/peers)

find_program(PYTHON_PROGRAM python3 REQUIRED)
set(make_methods "${CMAKE_SOURCE_DIR}/tools/make_rpc_methods.py")
set(generated "")
foreach(proto IN LISTS protos)
  set(source "${CMAKE_SOURCE_DIR}/proto/${proto}.proto")
  set(out "${CMAKE_CURRENT_BINARY_DIR}/${proto}")
  add_custom_command(
    OUTPUT "${out}.pb.cc" "${out}.pb.h" "${out}.rpc.h"
    COMMAND protobuf::protoc --proto_path "${CMAKE_SOURCE_DIR}/proto"
            --cpp_out "${CMAKE_CURRENT_BINARY_DIR}" "${source}"
    COMMAND "${PYTHON_PROGRAM}" "${make_methods}" $<TARGET_FILE:protobuf::protoc>
            "${CMAKE_SOURCE_DIR}/proto" "${proto}.proto" "${out}.rpc.h"
    DEPENDS "${source}" "${CMAKE_SOURCE_DIR}/proto/bookstore/common/v1/common.proto"
            "${CMAKE_SOURCE_DIR}/proto/bookstore/rpc/v1/policy.proto" "${make_methods}"
    VERBATIM)
  list(APPEND generated "${out}.pb.cc")
endforeach()

add_custom_target(generated_headers DEPENDS ${generated})  # for clangd and clang-tidy
add_dependencies(generated_headers otlp_header)

bookstore_library(NAME contracts
  HDRS callers.h method.h methods.h
  SRCS callers.cc ${generated}
  DEPS base traffic_class
  EXTERNAL protobuf)
target_compile_options(contracts PRIVATE -w)
# protoc reuses internal names in each file.
set_target_properties(contracts PROPERTIES UNITY_BUILD OFF)
target_include_directories(contracts SYSTEM PUBLIC "${CMAKE_CURRENT_BINARY_DIR}")

bookstore_test(NAME contracts_test DEPS contracts SRCS callers_test.cc methods_test.cc)
bookstore_command_test(NAME make_rpc_methods_test LABELS fast
  COMMAND "${PYTHON_PROGRAM}" tools/make_rpc_methods_test.py $<TARGET_FILE:protobuf::protoc>)
