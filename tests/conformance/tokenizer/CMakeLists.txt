# Token ids beside those of the tokenizers library: `./bookstore check tokenizer`.
add_library(tokeniser_conformance STATIC check.cc comparison.cc reference_tokenizer.cc texts.cc)
target_link_libraries(tokeniser_conformance PUBLIC bench_studies embedding terminal)

add_executable(tokeniser_conformance_main main.cc)
target_link_libraries(tokeniser_conformance_main PRIVATE tokeniser_conformance)
set_target_properties(tokeniser_conformance_main PROPERTIES OUTPUT_NAME tokeniser_conformance
                      RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")

bookstore_test(NAME tokeniser_conformance_test LABELS fast pure DEPS tokeniser_conformance
  SRCS comparison_test.cc texts_test.cc)
