# Declares CTest tests. A test's labels assign it to suites, which are the test presets in
# CMakePresets.json. `./bookstore test` reads <build>/tests.tsv to find what the selected tests need:
# each row has the test name, build targets, Debian packages and GoogleTest sources.
enable_testing()
set(BOOKSTORE_TEST_MANIFEST "${CMAKE_BINARY_DIR}/tests.tsv")
file(WRITE "${BOOKSTORE_TEST_MANIFEST}" "")

# bookstore_command_test(NAME name COMMAND program argument... [LABELS label...] [BUILDS target...]
#                        [PACKAGES package...] [TIMEOUT seconds] [SERIAL])
#
# Runs a program in the repository root. `{seed}` in an argument is replaced by the seed of the run.
# Exit code 77 reports a skipped test. The label `database` requires the PostgreSQL fixture. SERIAL
# is for tests that use all cores or depend on timing.
function(bookstore_command_test)
  cmake_parse_arguments(TEST "SERIAL" "NAME;TIMEOUT" "COMMAND;LABELS;BUILDS;PACKAGES;SOURCES" ${ARGN})
  if(NOT TEST_TIMEOUT)
    set(TEST_TIMEOUT 120)
  endif()
  if(BOOKSTORE_SANITIZE)
    math(EXPR TEST_TIMEOUT "${TEST_TIMEOUT} * 4")
  endif()
  add_test(NAME ${TEST_NAME} WORKING_DIRECTORY "${CMAKE_SOURCE_DIR}"
           COMMAND "${CMAKE_SOURCE_DIR}/tests/harness/run.sh" "${CMAKE_BINARY_DIR}" ${TEST_COMMAND})
  set_tests_properties(${TEST_NAME} PROPERTIES LABELS "${TEST_LABELS}" TIMEOUT ${TEST_TIMEOUT}
                       RUN_SERIAL ${TEST_SERIAL} SKIP_RETURN_CODE 77)
  if("database" IN_LIST TEST_LABELS)
    set_tests_properties(${TEST_NAME} PROPERTIES FIXTURES_REQUIRED database)
  endif()
  string(REPLACE ";" " " row "${TEST_NAME}\t${TEST_BUILDS}\t${TEST_PACKAGES}\t${TEST_SOURCES}\n")
  file(APPEND "${BOOKSTORE_TEST_MANIFEST}" "${row}")
endfunction()

# Precompiles the headers that nearly every test includes. The dev preset does not use them, so that
# it reports missing includes.
if(BOOKSTORE_UNITY)
  set(BOOKSTORE_TEST_OPTIONS -O0 -fpch-preprocess)
  # Except on Debian, glibc warns that _FORTIFY_SOURCE has no effect without optimisation.
  try_compile(accepts_fortify SOURCE_FROM_CONTENT fortify.cc "#include <cstdio>\nint main() {}\n"
    COMPILE_DEFINITIONS -O0 -D_FORTIFY_SOURCE=3 -Werror NO_CACHE)
  if(NOT accepts_fortify)
    list(APPEND BOOKSTORE_TEST_OPTIONS -Wp,-U_FORTIFY_SOURCE)
  endif()
  file(CONFIGURE OUTPUT "${CMAKE_BINARY_DIR}/test_headers.cc" CONTENT "")
  add_library(test_headers OBJECT "${CMAKE_BINARY_DIR}/test_headers.cc")
  target_link_libraries(test_headers PRIVATE GTest::gtest GTest::gmock)
  set_target_properties(test_headers PROPERTIES POSITION_INDEPENDENT_CODE OFF)
  target_compile_options(test_headers PRIVATE -fPIE ${BOOKSTORE_TEST_OPTIONS})  # must match the tests
  target_precompile_headers(test_headers PRIVATE ${BOOKSTORE_COMMON_HEADERS}
    <google/protobuf/descriptor.pb.h> <gmock/gmock.h> <gtest/gtest.h> <rapidcheck/gtest.h>)
endif()

# bookstore_test(NAME name SRCS file... DEPS library... [EXTERNAL name...] [LABELS label...]
#                [BUILDS target...] [TIMEOUT seconds] [SERIAL])
#
# Builds and registers a GoogleTest binary. The default label is `fast`. The label `pure` marks
# tests without gRPC or PostgreSQL, which run under ThreadSanitizer without suppressions.
function(bookstore_test)
  cmake_parse_arguments(TEST "SERIAL" "NAME;TIMEOUT" "SRCS;DEPS;EXTERNAL;LABELS;BUILDS" ${ARGN})
  if(NOT TEST_LABELS)
    set(TEST_LABELS fast)
  endif()
  # A test skips its database cases when there is no server, so the label is derived from DEPS too.
  if(TEST_DEPS MATCHES "postgres_test_database|suggestions_fakes|integration_harness")
    list(APPEND TEST_LABELS database)
  endif()
  if("integration_harness" IN_LIST TEST_DEPS)
    list(APPEND TEST_BUILDS apps)
  endif()
  add_executable(${TEST_NAME} ${TEST_SRCS})
  target_include_directories(${TEST_NAME} PRIVATE ${BOOKSTORE_INCLUDE_ROOTS} "${CMAKE_SOURCE_DIR}")
  target_link_libraries(${TEST_NAME} PRIVATE ${TEST_DEPS} GTest::gtest GTest::gmock GTest::gtest_main)
  # Several tests call dlsym(), which is in a separate library before glibc 2.34.
  target_link_libraries(${TEST_NAME} PRIVATE ${CMAKE_DL_LIBS})
  foreach(external IN LISTS TEST_EXTERNAL)
    get_property(links GLOBAL PROPERTY bookstore_external_${external})
    target_link_libraries(${TEST_NAME} PRIVATE ${links})
  endforeach()
  # Defines the path only where it is used, so that ccache can share the other objects between clones.
  foreach(source IN LISTS TEST_SRCS)
    file(STRINGS "${source}" uses_source_dir REGEX "BOOKSTORE_SOURCE_DIR" LIMIT_COUNT 1)
    if(uses_source_dir)
      set_property(SOURCE "${source}" APPEND PROPERTY COMPILE_DEFINITIONS
                   BOOKSTORE_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
    endif()
  endforeach()
  # Test code takes longer to compile than to run, so it is not optimized.
  if(BOOKSTORE_UNITY)
    set_target_properties(${TEST_NAME} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 24)
    target_compile_options(${TEST_NAME} PRIVATE ${BOOKSTORE_TEST_OPTIONS})
    target_precompile_headers(${TEST_NAME} REUSE_FROM test_headers)
  endif()
  set(serial "")
  if(TEST_SERIAL)
    set(serial SERIAL)
  endif()
  file(RELATIVE_PATH folder "${CMAKE_SOURCE_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}")
  list(TRANSFORM TEST_SRCS PREPEND "${folder}/")
  bookstore_command_test(NAME ${TEST_NAME} COMMAND $<TARGET_FILE:${TEST_NAME}> ${serial}
    LABELS ${TEST_LABELS} BUILDS ${TEST_NAME} ${TEST_BUILDS} SOURCES ${TEST_SRCS} TIMEOUT ${TEST_TIMEOUT})
endfunction()
