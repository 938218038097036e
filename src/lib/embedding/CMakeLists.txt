# embedding_core is pure (WordPiece, batching, cache). embedding runs the model.
bookstore_library(NAME embedding_core PROFILE cpu_bound
  HDRS batching.h tokenizer/tokenizer.h tokenizer/unicode.h vector_cache.h tokenizer/word_piece.h
  SRCS batching.cc tokenizer/tokenizer.cc tokenizer/unicode.cc vector_cache.cc tokenizer/word_piece.cc
  DEPS base
  EXTERNAL absl threads)

bookstore_library(NAME embedding PROFILE cpu_bound
  HDRS bulk.h kernels/byte_kernels.h loading/config_file.h encoder.h kernels/isa.h kernels/kernels.h
       kernels/linear.h loading/manifest.h loading/mapped_file.h model.h loading/model_config.h loading/model_files.h
       kernels/precision.h loading/safetensors.h tokenizer/tokenizer_config.h
       tokenizer/sentence_piece.h tokenizer/sentence_piece_library.h
  SRCS bulk.cc kernels/byte_kernels.cc kernels/byte_kernels_baseline.cc encoder.cc
       kernels/isa.cc kernels/kernels.cc kernels/kernels_baseline.cc loading/mapped_file.cc model.cc
       loading/model_config.cc loading/model_files.cc loading/safetensors.cc tokenizer/tokenizer_config.cc
       kernels/linear.cc tokenizer/sentence_piece.cc tokenizer/sentence_piece_library.cc
  DEPS base json crypto embedding_core
  EXTERNAL absl threads sentencepiece)

# SentencePiece's header conflicts with Abseil's. Its type information is not linked, which the
# sanitizer's vptr check would need.
set_source_files_properties(tokenizer/sentence_piece_library.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
  SKIP_PRECOMPILE_HEADERS ON COMPILE_OPTIONS -fno-sanitize=vptr)
if(BOOKSTORE_SANITIZE)
  set_property(SOURCE tokenizer/sentence_piece_library.cc PROPERTY COMPILE_DEFINITIONS BOOKSTORE_SANITIZED)
endif()

# The kernel sources are compiled once per instruction set and selected at run time.
set(kernel_options -O3 -ffp-contract=fast)
set_source_files_properties(kernels/kernels_baseline.cc kernels/byte_kernels_baseline.cc PROPERTIES
  SKIP_PRECOMPILE_HEADERS ON COMPILE_OPTIONS "${kernel_options}")
if(CMAKE_SYSTEM_PROCESSOR MATCHES "x86_64|AMD64")
  target_sources(embedding PRIVATE kernels/kernels_avx2.cc kernels/kernels_avx512.cc kernels/byte_kernels_avx2.cc
    kernels/byte_kernels_avx512vnni.cc)
  set_source_files_properties(kernels/kernels_avx2.cc kernels/byte_kernels_avx2.cc PROPERTIES
    SKIP_PRECOMPILE_HEADERS ON COMPILE_OPTIONS "${kernel_options};-mavx2;-mfma")
  # Without this flag, GCC schedules the multiplications ahead of the additions and spills
  # registers.
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    set_property(SOURCE kernels/byte_kernels_avx2.cc APPEND PROPERTY COMPILE_OPTIONS -fno-tree-ter)
  endif()
  set_source_files_properties(kernels/kernels_avx512.cc PROPERTIES
    SKIP_PRECOMPILE_HEADERS ON COMPILE_OPTIONS "${kernel_options};-mavx512f;-mfma")
  set_source_files_properties(kernels/byte_kernels_avx512vnni.cc PROPERTIES
    SKIP_PRECOMPILE_HEADERS ON COMPILE_OPTIONS "${kernel_options};-mavx512f;-mavx512bw;-mavx512vnni;-mfma")
endif()

bookstore_test(NAME embedding_core_test LABELS fast pure DEPS embedding_core EXTERNAL rapidcheck
  SRCS batching_test.cc tokenizer/word_piece_test.cc vector_cache_test.cc)
# Takes about six minutes under ThreadSanitizer, which instruments the inner loops of the kernels.
bookstore_test(NAME embedding_test TIMEOUT 300 DEPS embedding embedding_tiny_model EXTERNAL rapidcheck
  SRCS bulk_test.cc kernels/byte_kernels_test.cc golden_test.cc kernels/kernels_test.cc kernels/linear_test.cc model_test.cc loading/model_config_test.cc loading/safetensors_test.cc
       tokenizer/sentence_piece_test.cc tokenizer/tokenizer_config_test.cc tokenizer/tokenizer_golden_test.cc)
