# Enforces the layering rules. A library is declared with
#   bookstore_library(NAME inventory [PROFILE io_bound] HDRS ... SRCS ... DEPS ... EXTERNAL ...)
# The configure step fails if a dependency is declared later or in a higher group, if a folder links
# a third-party library that it may not use, or (bookstore_check_includes) if a file includes a header
# of a target that it does not depend on. A module's I/O-free logic is a separate target,
# `<name>_core`, which may not depend on an I/O library. build_time.cmake describes the profiles.

include("${CMAKE_CURRENT_LIST_DIR}/build_time.cmake")

define_property(GLOBAL PROPERTY bookstore_libraries)

# From lowest to highest (docs/adr/0118). Each is an include root: src/lib/raft/node.h is included as
# "raft/node.h".
set(BOOKSTORE_GROUP_ORDER src/lib src/common src/shop src/services src/ops)
list(TRANSFORM BOOKSTORE_GROUP_ORDER PREPEND "${CMAKE_SOURCE_DIR}/" OUTPUT_VARIABLE BOOKSTORE_INCLUDE_ROOTS)

set(BOOKSTORE_IO_LIBRARIES http http_user_agent postgres rpc)

function(bookstore_use_externals target folder)
  foreach(external IN LISTS ARGN)
    get_property(owners GLOBAL PROPERTY bookstore_external_owners_${external})
    if(NOT owners)
      message(FATAL_ERROR "${target}: unknown third-party library '${external}'; add it to cmake/externals.cmake")
    endif()
    if(NOT owners STREQUAL "*" AND NOT folder IN_LIST owners)
      message(FATAL_ERROR "${target}: '${external}' may be linked in ${owners} only, not in ${folder}")
    endif()
    get_property(links GLOBAL PROPERTY bookstore_external_${external})
    target_link_libraries(${target} PUBLIC ${links})
  endforeach()
endfunction()

# Records the group of the library `name` in the folder `path`. Fails unless each dependency in ARGN
# is in the same or a lower group and is already declared, which excludes cycles.
function(bookstore_place_library name path)
  string(REGEX MATCH "^src/[^/]+" group "${path}")
  list(FIND BOOKSTORE_GROUP_ORDER "${group}" rank)
  if(rank EQUAL -1)
    message(FATAL_ERROR "${name}: ${path} is in none of the groups ${BOOKSTORE_GROUP_ORDER}")
  endif()
  foreach(dep IN LISTS ARGN)
    get_property(dep_group GLOBAL PROPERTY bookstore_group_${dep})
    list(FIND BOOKSTORE_GROUP_ORDER "${dep_group}" dep_rank)
    if(dep_rank EQUAL -1)
      message(FATAL_ERROR "${name}: '${dep}' is not a library declared before it")
    elseif(dep_rank GREATER rank)
      message(FATAL_ERROR "${name} (${group}) may not link ${dep} (${dep_group}): "
                          "a target may not link a higher group")
    endif()
  endforeach()
  set_property(GLOBAL PROPERTY bookstore_group_${name} "${group}")
endfunction()

# Fails if `name` is a core and a dependency in ARGN is or links an I/O library.
function(bookstore_check_core name)
  if(NOT name MATCHES "_core$")
    return()
  endif()
  foreach(dep IN LISTS ARGN)
    get_property(closure GLOBAL PROPERTY bookstore_closure_${dep})
    foreach(io IN LISTS BOOKSTORE_IO_LIBRARIES)
      if(io IN_LIST closure)
        message(FATAL_ERROR "${name} may not link ${dep}: a core may not depend on the I/O library '${io}'. "
                            "Move the code that needs it to the module's main target")
      endif()
    endforeach()
  endforeach()
endfunction()

function(bookstore_library)
  cmake_parse_arguments(LIB "" "NAME;PROFILE" "HDRS;SRCS;DEPS;EXTERNAL" ${ARGN})
  if(LIB_UNPARSED_ARGUMENTS OR NOT LIB_NAME)
    message(FATAL_ERROR "bookstore_library: NAME is required; unknown: ${LIB_UNPARSED_ARGUMENTS}")
  endif()
  get_filename_component(folder "${CMAKE_CURRENT_SOURCE_DIR}" NAME)
  file(RELATIVE_PATH path "${CMAKE_SOURCE_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}")
  bookstore_place_library(${LIB_NAME} "${path}" ${LIB_DEPS})
  bookstore_check_core(${LIB_NAME} ${LIB_DEPS})
  if(LIB_SRCS)
    add_library(${LIB_NAME} STATIC ${LIB_SRCS})
  else()
    # A header-only library gets an empty object file, so that all libraries link the same way.
    file(WRITE "${CMAKE_CURRENT_BINARY_DIR}/${LIB_NAME}_empty.cc" "")
    add_library(${LIB_NAME} STATIC "${CMAKE_CURRENT_BINARY_DIR}/${LIB_NAME}_empty.cc")
  endif()
  target_sources(${LIB_NAME} PUBLIC FILE_SET HEADERS BASE_DIRS ${BOOKSTORE_INCLUDE_ROOTS} FILES ${LIB_HDRS})
  target_link_libraries(${LIB_NAME} PUBLIC ${LIB_DEPS})
  bookstore_use_externals(${LIB_NAME} ${folder} ${LIB_EXTERNAL})
  set_target_properties(${LIB_NAME} PROPERTIES VERIFY_INTERFACE_HEADER_SETS ON)
  # A unity build parses each header once per 48 files, so names in anonymous namespaces must be
  # unique within a library. The `dev` preset compiles each file separately, which exposes missing
  # includes.
  if(BOOKSTORE_UNITY)
    set_target_properties(${LIB_NAME} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 48)
  endif()
  if(NOT LIB_PROFILE)
    set(LIB_PROFILE io_bound)
  endif()
  bookstore_use_profile(${LIB_NAME} ${LIB_PROFILE})

  set_property(GLOBAL APPEND PROPERTY bookstore_libraries ${LIB_NAME})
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

# Declares an executable (apps/<name>_main.cc). All executables are written to <build>/bin.
function(bookstore_app)
  cmake_parse_arguments(APP "" "NAME;OUTPUT" "SRCS;DEPS" ${ARGN})
  add_executable(${APP_NAME} ${APP_SRCS})
  target_link_libraries(${APP_NAME} PRIVATE ${APP_DEPS})
  bookstore_use_profile(${APP_NAME} io_bound)
  set_target_properties(${APP_NAME} PROPERTIES OUTPUT_NAME ${APP_OUTPUT}
                        RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")
endfunction()

# Fails if a file in `folder` includes a header from one of the folders in ARGN. Unit tests next to
# their sources are exempt, because they need tests/fakes.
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

# Fails if product code reads a database row in a way that aborts the process (docs/adr/0109).
function(bookstore_check_row_access)
  file(GLOB_RECURSE files "${CMAKE_SOURCE_DIR}/src/*.cc" "${CMAKE_SOURCE_DIR}/src/*.h"
       "${CMAKE_SOURCE_DIR}/apps/*.cc")
  list(FILTER files EXCLUDE REGEX "_test\\.cc$")
  foreach(file IN LISTS files)
    file(STRINGS "${file}" calls REGEX "[.>]rows?_or_die")
    if(calls)
      message(FATAL_ERROR "${file}: ${calls}: use postgres/decode.h outside tests")
    endif()
  endforeach()
endfunction()

# Checks the includes of every library. Call it after all libraries are declared.
function(bookstore_check_includes)
  bookstore_check_direction(src bench tests)
  bookstore_check_direction(bench tests)
  bookstore_check_row_access()
  get_property(libraries GLOBAL PROPERTY bookstore_libraries)
  foreach(library IN LISTS libraries)
    get_property(files GLOBAL PROPERTY bookstore_files_${library})
    foreach(file IN LISTS files)
      bookstore_check_file(${library} "${file}")
    endforeach()
  endforeach()
endfunction()
