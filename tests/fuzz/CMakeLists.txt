# bookstore_fuzz_target(NAME json_decoding SOURCES ... DEPS ...)
#
# SOURCES must define LLVMFuzzerTestOneInput. In the `fuzz` preset the target is a libFuzzer binary.
# In every other build it is a fast test that replays the inputs in corpus/<name>.
function(bookstore_fuzz_target)
  cmake_parse_arguments(FUZZ "" "NAME" "SOURCES;DEPS" ${ARGN})
  set(target fuzz_${FUZZ_NAME})
  set(corpus "${CMAKE_CURRENT_SOURCE_DIR}/corpus/${FUZZ_NAME}")
  file(GLOB inputs "${corpus}/*")
  if(NOT inputs)
    message(FATAL_ERROR "tests/fuzz/corpus/${FUZZ_NAME} is empty: add a few valid inputs")
  endif()
  add_executable(${target} ${FUZZ_SOURCES})
  target_include_directories(${target} PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}")
  target_link_libraries(${target} PRIVATE ${FUZZ_DEPS})
  if(BOOKSTORE_SANITIZE MATCHES "fuzzer")
    target_link_options(${target} PRIVATE -fsanitize=fuzzer)
    set_target_properties(${target} PROPERTIES OUTPUT_NAME ${FUZZ_NAME}
                          RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/targets")
    bookstore_command_test(NAME ${target} LABELS fuzz TIMEOUT 86400 BUILDS ${target}
      COMMAND tests/fuzz/run.sh "${CMAKE_BINARY_DIR}" ${FUZZ_NAME} {seed})
  else()
    target_sources(${target} PRIVATE replay_main.cc)
    bookstore_command_test(NAME ${target}_corpus LABELS fast BUILDS ${target}
      COMMAND $<TARGET_FILE:${target}> "${corpus}")
  endif()
endfunction()

bookstore_fuzz_target(NAME json_decoding SOURCES json_decoding.cc DEPS json)
bookstore_fuzz_target(NAME checkout_request SOURCES checkout_request.cc DEPS checkout_core json)
bookstore_fuzz_target(NAME http_request SOURCES http_request.cc DEPS http)
bookstore_fuzz_target(NAME raft_message SOURCES raft_message.cc DEPS order_executor_core)
bookstore_fuzz_target(NAME log_recovery SOURCES log_recovery.cc DEPS order_executor_fakes)
bookstore_fuzz_target(NAME card_rules SOURCES card_rules.cc DEPS validation)
bookstore_fuzz_target(NAME address_rules SOURCES address_rules.cc DEPS validation)
bookstore_fuzz_target(NAME fraud_rules SOURCES fraud_rules.cc DEPS fraud_detection_learning)
bookstore_fuzz_target(NAME forwarded_for SOURCES forwarded_for.cc DEPS http)
bookstore_fuzz_target(NAME xml SOURCES xml.cc DEPS markup)
bookstore_fuzz_target(NAME xlsx SOURCES xlsx.cc DEPS spreadsheet spreadsheet_test_workbook)
bookstore_fuzz_target(NAME model_config SOURCES model_config.cc DEPS embedding)
bookstore_fuzz_target(NAME safetensors SOURCES safetensors.cc DEPS embedding)
bookstore_fuzz_target(NAME tokenizer SOURCES tokenizer.cc DEPS embedding_core)
bookstore_fuzz_target(NAME sentence_piece SOURCES sentence_piece.cc DEPS embedding)
target_compile_definitions(fuzz_sentence_piece PRIVATE
  BOOKSTORE_TINY_SENTENCEPIECE="${CMAKE_SOURCE_DIR}/src/lib/embedding/testdata/tiny_sentencepiece.model")
bookstore_fuzz_target(NAME verification_calls SOURCES verification_calls.cc message_builder.cc
                      DEPS transaction_verification)
bookstore_fuzz_target(NAME onix SOURCES onix.cc DEPS catalogue_formats)
bookstore_fuzz_target(NAME stripe_messages SOURCES stripe_messages.cc DEPS stripe_core stripe_event)
