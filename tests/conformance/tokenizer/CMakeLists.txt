# `./bookstore check tokenizer`: compares our token ids with those of the `tokenizers` library.
add_library(tokenizer_conformance STATIC check.cc comparison.cc reference_tokenizer.cc texts.cc)
target_link_libraries(tokenizer_conformance PUBLIC bench_studies embedding terminal)

add_executable(tokenizer_conformance_main main.cc)
target_link_libraries(tokenizer_conformance_main PRIVATE tokenizer_conformance)
set_target_properties(tokenizer_conformance_main PROPERTIES OUTPUT_NAME tokenizer_conformance
                      RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")

bookstore_test(NAME tokenizer_conformance_test LABELS fast pure DEPS tokenizer_conformance
  SRCS comparison_test.cc texts_test.cc)
set_property(SOURCE comparison_test.cc APPEND PROPERTY COMPILE_DEFINITIONS BOOKSTORE_PYTHON="${PYTHON_PROGRAM}")
