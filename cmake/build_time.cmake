# Shortens the unity builds, and with them the first `./bookstore up` (docs/adr/0099). Each target
# has a profile, which selects its optimisation level and a precompiled header:
#   cpu_bound  the level of the build type
#   io_bound   -O1. Small functions are still inlined; without that, an order costs 5% more.
set(BOOKSTORE_PROFILE_cpu_bound "")
set(BOOKSTORE_PROFILE_io_bound -O1 -finline-small-functions -findirect-inlining)

set(BOOKSTORE_COMMON_HEADERS
  <algorithm> <array> <atomic> <charconv> <chrono> <cmath> <condition_variable> <deque> <filesystem>
  <fstream> <functional> <future> <map> <memory> <mutex> <optional> <random> <set> <span> <string>
  <string_view> <thread> <unordered_map> <variant> <vector>
  <absl/status/statusor.h> <absl/strings/str_cat.h> <absl/strings/str_format.h>
  <absl/strings/str_join.h> <absl/strings/str_split.h>)

function(bookstore_use_profile target profile)
  if(NOT DEFINED BOOKSTORE_PROFILE_${profile})
    message(FATAL_ERROR "${target}: unknown profile '${profile}'; see cmake/build_time.cmake")
  endif()
  if(TARGET ${profile}_headers)
    get_target_property(options ${profile}_headers INTERFACE_COMPILE_OPTIONS)
    target_compile_options(${target} PRIVATE ${options})
    target_precompile_headers(${target} REUSE_FROM ${profile}_headers)
  endif()
endfunction()

# Precompiles the common headers and those in ARGN. Profiles cannot share the result: GCC 12 accepts
# a header of another optimisation level, and then crashes.
function(bookstore_precompile profile)
  file(CONFIGURE OUTPUT "${CMAKE_BINARY_DIR}/empty.cc" CONTENT "")
  add_library(${profile}_headers OBJECT "${CMAKE_BINARY_DIR}/empty.cc")
  # -fPIC lets executables use the libraries' header, and ccache needs -fpch-preprocess.
  target_compile_options(${profile}_headers PUBLIC ${BOOKSTORE_PROFILE_${profile}} -fPIC -fpch-preprocess)
  target_precompile_headers(${profile}_headers PRIVATE ${BOOKSTORE_COMMON_HEADERS} ${ARGN})
endfunction()

if(BOOKSTORE_UNITY AND NOT BOOKSTORE_DIST AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # By default, GCC starts to collect garbage at 128 MB, which a precompiled header alone exceeds.
  add_compile_options(--param=ggc-min-heapsize=786432)
  bookstore_precompile(cpu_bound)
  # The header that generated code includes for map fields.
  set(map_field <google/protobuf/map_field.h>)
  if(Protobuf_VERSION VERSION_LESS 4)
    set(map_field <google/protobuf/map_field_inl.h>)
  endif()
  bookstore_precompile(io_bound <boost/json/value.hpp> <google/protobuf/descriptor.pb.h>
                       ${map_field} <google/protobuf/message.h>)
endif()
