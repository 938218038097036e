# The house rules as a program:
#   bookstore_library(NAME inventory LAYER 4 HDRS … SRCS … DEPS … EXTERNAL …)
# stops the configure when a dependency's layer is not lower, when an outside library is linked in
# a folder that does not own it, and (bookstore_check_includes) when a file includes a header of a
# target it does not depend on. A pure half, `<name>_core`, sits in the same folder one target lower.

define_property(GLOBAL PROPERTY bookstore_libraries)

# Each group of src/ is an include root: src/lib/raft/node.h is included as "raft/node.h".
set(BOOKSTORE_SOURCE_GROUPS lib domain services tools)
list(TRANSFORM BOOKSTORE_SOURCE_GROUPS PREPEND "${CMAKE_SOURCE_DIR}/src/"
     OUTPUT_VARIABLE BOOKSTORE_INCLUDE_ROOTS)

function(bookstore_use_externals target folder)
  foreach(external IN LISTS ARGN)
    get_property(owners GLOBAL PROPERTY bookstore_external_owners_${external})
    if(NOT owners)
      message(FATAL_ERROR "${target}: unknown outside library '${external}'; add it to cmake/externals.cmake")
    endif()
    if(NOT owners STREQUAL "*" AND NOT folder IN_LIST owners)
      message(FATAL_ERROR "${target}: '${external}' may be linked in ${owners} only, not in ${folder}")
    endif()
    get_property(links GLOBAL PROPERTY bookstore_external_${external})
    target_link_libraries(${target} PUBLIC ${links})
  endforeach()
endfunction()

# What mostly waits, or runs once when somebody types a command, is not worth a quarter of the compiler's
# time. Small functions are inlined all the same: without that an order costs a twentieth more.
function(bookstore_quick_to_build target)
  if(BOOKSTORE_UNITY AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    target_compile_options(${target} PRIVATE -O1 -finline-small-functions -findirect-inlining)
  endif()
endfunction()

function(bookstore_library)
  cmake_parse_arguments(LIB "" "NAME;LAYER" "HDRS;SRCS;DEPS;EXTERNAL" ${ARGN})
  if(LIB_UNPARSED_ARGUMENTS OR NOT LIB_NAME OR "${LIB_LAYER}" STREQUAL "")
    message(FATAL_ERROR "bookstore_library: NAME and LAYER are required; unknown: ${LIB_UNPARSED_ARGUMENTS}")
  endif()
  get_filename_component(folder "${CMAKE_CURRENT_SOURCE_DIR}" NAME)
  foreach(dep IN LISTS LIB_DEPS)
    get_property(dep_layer GLOBAL PROPERTY bookstore_layer_${dep})
    if("${dep_layer}" STREQUAL "")
      message(FATAL_ERROR "${LIB_NAME}: '${dep}' is not a library declared before it")
    endif()
    if(NOT dep_layer LESS LIB_LAYER)
      message(FATAL_ERROR "${LIB_NAME} (layer ${LIB_LAYER}) may not link ${dep} (layer ${dep_layer}): "
                          "a target links lower layers only")
    endif()
  endforeach()
  if(LIB_SRCS)
    add_library(${LIB_NAME} STATIC ${LIB_SRCS})
  else()
    # A library of headers still needs one object so that every library is linked in the same way.
    file(WRITE "${CMAKE_CURRENT_BINARY_DIR}/${LIB_NAME}_empty.cc" "")
    add_library(${LIB_NAME} STATIC "${CMAKE_CURRENT_BINARY_DIR}/${LIB_NAME}_empty.cc")
  endif()
  target_sources(${LIB_NAME} PUBLIC FILE_SET HEADERS BASE_DIRS ${BOOKSTORE_INCLUDE_ROOTS} FILES ${LIB_HDRS})
  target_link_libraries(${LIB_NAME} PUBLIC ${LIB_DEPS})
  bookstore_use_externals(${LIB_NAME} ${folder} ${LIB_EXTERNAL})
  set_target_properties(${LIB_NAME} PROPERTIES VERIFY_INTERFACE_HEADER_SETS ON)
  # Reads each header once for up to 24 files. Names in anonymous namespaces therefore differ within a
  # library; `dev` compiles file by file, so that a missing include shows.
  if(BOOKSTORE_UNITY)
    set_target_properties(${LIB_NAME} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 24)
  endif()
  # A service's shell waits for sockets, disks and the database. What computes lies in its core and in
  # the layers below.
  if(LIB_LAYER GREATER 2 AND NOT LIB_NAME MATCHES "_core$")
    bookstore_quick_to_build(${LIB_NAME})
  endif()

  set_property(GLOBAL APPEND PROPERTY bookstore_libraries ${LIB_NAME})
  set_property(GLOBAL PROPERTY bookstore_layer_${LIB_NAME} ${LIB_LAYER})
  set(closure ${LIB_NAME})
  foreach(dep IN LISTS LIB_DEPS)
    get_property(dep_closure GLOBAL PROPERTY bookstore_closure_${dep})
    list(APPEND closure ${dep_closure})
  endforeach()
  list(REMOVE_DUPLICATES closure)
  set_property(GLOBAL PROPERTY bookstore_closure_${LIB_NAME} "${closure}")
  foreach(file IN LISTS LIB_HDRS)
    set_property(GLOBAL PROPERTY "bookstore_owner_${CMAKE_CURRENT_SOURCE_DIR}/${file}" ${LIB_NAME})
  endforeach()
  set(files "")
  foreach(file IN LISTS LIB_HDRS LIB_SRCS)
    if(NOT IS_ABSOLUTE "${file}")
      list(APPEND files "${CMAKE_CURRENT_SOURCE_DIR}/${file}")
    endif()
  endforeach()
  set_property(GLOBAL PROPERTY bookstore_files_${LIB_NAME} "${files}")
endfunction()

# What nearly every test includes, read by the compiler once for all of them. `dev` does without, so that a
# missing include shows.
if(BOOKSTORE_UNITY)
  file(WRITE "${CMAKE_BINARY_DIR}/test_headers.cc" "")
  add_library(test_headers OBJECT "${CMAKE_BINARY_DIR}/test_headers.cc")
  target_link_libraries(test_headers PRIVATE GTest::gtest GTest::gmock)
  set_target_properties(test_headers PROPERTIES POSITION_INDEPENDENT_CODE OFF)
  target_compile_options(test_headers PRIVATE -fPIE -O0 -fpch-preprocess)  # as an executable's
  target_precompile_headers(test_headers PRIVATE
    <algorithm> <array> <atomic> <chrono> <condition_variable> <filesystem> <fstream> <functional> <map>
    <memory> <mutex> <optional> <set> <span> <string> <string_view> <thread> <variant> <vector>
    <absl/status/statusor.h> <absl/strings/str_cat.h> <absl/strings/str_join.h>
    <google/protobuf/message.h> <gmock/gmock.h> <gtest/gtest.h> <rapidcheck/gtest.h>)
endif()

# bookstore_test(NAME inventory_test SRCS … DEPS … [EXTERNAL …] [LABELS …] [DATA dir…] [TIMEOUT s])
# LABELS: fast (the default) runs in every `./bookstore test`; `pure` marks what TSan runs too.
function(bookstore_test)
  cmake_parse_arguments(TEST "" "NAME;TIMEOUT" "SRCS;DEPS;EXTERNAL;LABELS;ENVIRONMENT" ${ARGN})
  if(NOT TEST_LABELS)
    set(TEST_LABELS fast)
  endif()
  if(NOT TEST_TIMEOUT)
    set(TEST_TIMEOUT 120)
    if(BOOKSTORE_SANITIZE)
      set(TEST_TIMEOUT 480)  # embedding_test takes 240 s under ThreadSanitizer
    endif()
  endif()
  get_filename_component(folder "${CMAKE_CURRENT_SOURCE_DIR}" NAME)
  add_executable(${TEST_NAME} ${TEST_SRCS})
  target_include_directories(${TEST_NAME} PRIVATE ${BOOKSTORE_INCLUDE_ROOTS} "${CMAKE_SOURCE_DIR}")
  target_link_libraries(${TEST_NAME} PRIVATE ${TEST_DEPS} GTest::gtest GTest::gmock GTest::gtest_main)
  foreach(external IN LISTS TEST_EXTERNAL)
    get_property(links GLOBAL PROPERTY bookstore_external_${external})
    target_link_libraries(${TEST_NAME} PRIVATE ${links})
  endforeach()
  # Only where it is read: ccache knows all others again in another clone.
  foreach(source IN LISTS TEST_SRCS)
    file(STRINGS "${source}" reads_it REGEX "BOOKSTORE_SOURCE_DIR" LIMIT_COUNT 1)
    if(reads_it)
      set_property(SOURCE "${source}" APPEND PROPERTY COMPILE_DEFINITIONS
                   BOOKSTORE_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
    endif()
  endforeach()
  # Most of a test's time at the compiler is headers and templates that run once.
  if(BOOKSTORE_UNITY)
    set_target_properties(${TEST_NAME} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 24)
    target_compile_options(${TEST_NAME} PRIVATE -O0 -fpch-preprocess)
    target_precompile_headers(${TEST_NAME} REUSE_FROM test_headers)
  endif()
  if("fast" IN_LIST TEST_LABELS)
    add_dependencies(fast_tests ${TEST_NAME})
  endif()
  add_test(NAME ${TEST_NAME} COMMAND ${TEST_NAME} WORKING_DIRECTORY "${CMAKE_SOURCE_DIR}")
  set_tests_properties(${TEST_NAME} PROPERTIES LABELS "${TEST_LABELS}" TIMEOUT ${TEST_TIMEOUT})
  if(TEST_ENVIRONMENT)
    set_tests_properties(${TEST_NAME} PROPERTIES ENVIRONMENT "${TEST_ENVIRONMENT}")
  endif()
endfunction()

# All that `./bookstore test` runs, without what only measures or attacks a platform.
add_custom_target(fast_tests)

# One process: apps/<name>_main.cc. All binaries land in <build>/bin.
function(bookstore_app)
  cmake_parse_arguments(APP "" "NAME;OUTPUT" "SRCS;DEPS" ${ARGN})
  add_executable(${APP_NAME} ${APP_SRCS})
  target_link_libraries(${APP_NAME} PRIVATE ${APP_DEPS})
  bookstore_quick_to_build(${APP_NAME})
  set_target_properties(${APP_NAME} PROPERTIES OUTPUT_NAME ${APP_OUTPUT}
                        RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")
endfunction()

# Products never include what measures them, and neither includes what attacks it. The tests beside
# their sources may: they need tests/fakes.
function(bookstore_check_direction folder)
  file(GLOB_RECURSE files "${CMAKE_SOURCE_DIR}/${folder}/*.cc" "${CMAKE_SOURCE_DIR}/${folder}/*.h")
  list(JOIN ARGN "|" forbidden)
  foreach(file IN LISTS files)
    file(STRINGS "${file}" includes REGEX "^#include \"(${forbidden})/")
    if(includes AND NOT file MATCHES "_test\\.cc$")
      message(FATAL_ERROR "${file}: ${includes}: ${folder}/ may not include that folder")
    endif()
  endforeach()
endfunction()

# Fails if `file` includes a project header that `library` may not use. A quoted include that does
# not resolve to a project file belongs to a third-party library or to generated code.
function(bookstore_check_file library file)
  get_property(closure GLOBAL PROPERTY bookstore_closure_${library})
  get_filename_component(own_folder "${file}" DIRECTORY)
  file(STRINGS "${file}" includes REGEX "^ *# *include *[\"<][^\">]+\\.h[\">]")
  foreach(line IN LISTS includes)
    string(REGEX REPLACE "^[^\"<]+[\"<]([^\">]+).*" "\\1" header "${line}")
    set(roots ${BOOKSTORE_INCLUDE_ROOTS})
    if(line MATCHES "include *\"")
      list(PREPEND roots "${own_folder}")
    endif()
    foreach(root IN LISTS roots)
      if(NOT EXISTS "${root}/${header}")
        continue()
      endif()
      get_filename_component(path "${root}/${header}" ABSOLUTE)
      get_property(owner GLOBAL PROPERTY "bookstore_owner_${path}")
      if(NOT owner)
        message(FATAL_ERROR "${file} includes ${header}, which no library lists in HDRS")
      elseif(NOT owner IN_LIST closure)
        message(FATAL_ERROR "${file} includes ${header} of '${owner}', which '${library}' does not link")
      endif()
      break()
    endforeach()
  endforeach()
endfunction()

# Checks the includes of every library. Call it after all libraries are declared.
function(bookstore_check_includes)
  bookstore_check_direction(src bench tests)
  bookstore_check_direction(bench tests)
  get_property(libraries GLOBAL PROPERTY bookstore_libraries)
  foreach(library IN LISTS libraries)
    get_property(files GLOBAL PROPERTY bookstore_files_${library})
    foreach(file IN LISTS files)
      bookstore_check_file(${library} "${file}")
    endforeach()
  endforeach()
endfunction()
