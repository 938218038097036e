# bookstore_fuzz_target(NAME json_decoding SOURCES … DEPS …): SOURCES define LLVMFuzzerTestOneInput.
# In the preset `fuzz` (clang) it is a libFuzzer binary, run by `./bookstore test --suite fuzz`; in
# every other build it is a fast test that replays corpus/<name>, which holds an input for each way
# through the code that the fuzzer found, and one for each bug.
if(BOOKSTORE_SANITIZE MATCHES "fuzzer")
  set(BOOKSTORE_FUZZING ON)
endif()
add_custom_target(fuzz_targets)
set(fuzz_names "")

macro(bookstore_fuzz_target)
  cmake_parse_arguments(FUZZ "" "NAME" "SOURCES;DEPS" ${ARGN})
  set(target fuzz_${FUZZ_NAME})
  file(GLOB corpus CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/corpus/${FUZZ_NAME}/*")
  if(NOT corpus)
    message(FATAL_ERROR "tests/fuzz/corpus/${FUZZ_NAME} is empty: give the fuzzer a few good inputs")
  endif()
  add_executable(${target} ${FUZZ_SOURCES})
  target_include_directories(${target} PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}")
  target_link_libraries(${target} PRIVATE ${FUZZ_DEPS})
  if(BOOKSTORE_FUZZING)
    target_link_options(${target} PRIVATE -fsanitize=fuzzer)
    set_target_properties(${target} PROPERTIES OUTPUT_NAME ${FUZZ_NAME}
                          RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/targets")
  else()
    target_sources(${target} PRIVATE replay_main.cc)
    add_test(NAME ${target}_corpus COMMAND ${target} "${CMAKE_CURRENT_SOURCE_DIR}/corpus/${FUZZ_NAME}")
    set_tests_properties(${target}_corpus PROPERTIES LABELS fast TIMEOUT 120)
    add_dependencies(fast_tests ${target})
  endif()
  add_dependencies(fuzz_targets ${target})
  list(APPEND fuzz_names ${FUZZ_NAME})
endmacro()

bookstore_fuzz_target(NAME json_decoding SOURCES json_decoding.cc DEPS json)
bookstore_fuzz_target(NAME checkout_request SOURCES checkout_request.cc DEPS checkout_core json)
bookstore_fuzz_target(NAME http_request SOURCES http_request.cc DEPS http)
bookstore_fuzz_target(NAME raft_message SOURCES raft_message.cc DEPS order_executor_core)
bookstore_fuzz_target(NAME log_recovery SOURCES log_recovery.cc DEPS order_executor_fakes)
bookstore_fuzz_target(NAME card_rules SOURCES card_rules.cc DEPS transaction_verification_core)
bookstore_fuzz_target(NAME address_rules SOURCES address_rules.cc DEPS transaction_verification_core)
bookstore_fuzz_target(NAME fraud_rules SOURCES fraud_rules.cc DEPS fraud_detection)
bookstore_fuzz_target(NAME forwarded_for SOURCES forwarded_for.cc DEPS http)
bookstore_fuzz_target(NAME model_config SOURCES model_config.cc DEPS embedding)
bookstore_fuzz_target(NAME safetensors SOURCES safetensors.cc DEPS embedding)
bookstore_fuzz_target(NAME tokenizer SOURCES tokenizer.cc DEPS embedding_core)
bookstore_fuzz_target(NAME verification_calls SOURCES verification_calls.cc message_builder.cc
                      DEPS transaction_verification)

# One name a line, for the suite.
list(JOIN fuzz_names "\n" lines)
file(WRITE "${CMAKE_BINARY_DIR}/fuzz_targets.txt" "${lines}\n")
