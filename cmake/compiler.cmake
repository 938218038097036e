# Compiler flags, warnings and sanitizers.
set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_CXX_VISIBILITY_PRESET hidden)
set(CMAKE_VISIBILITY_INLINES_HIDDEN ON)
set(CMAKE_CXX_FLAGS_RELEASE "-O2")
set(BOOKSTORE_DEBUG_FLAGS "-O1 -g1 -fno-omit-frame-pointer" CACHE STRING "Flags of a debug build")
set(CMAKE_CXX_FLAGS_DEBUG "${BOOKSTORE_DEBUG_FLAGS}")

if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "" FORCE)
endif()

find_program(BOOKSTORE_CCACHE ccache)
if(BOOKSTORE_CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER ${BOOKSTORE_CCACHE})
endif()

option(BOOKSTORE_UNITY "Use unity builds, which take about a third of the time" OFF)

option(BOOKSTORE_DIST "Build for distribution: -O2 for all code, with debug information" OFF)
if(BOOKSTORE_DIST)
  add_compile_options(-g "-fdebug-prefix-map=${CMAKE_SOURCE_DIR}=.")
  # Packed relocations make the programs 4 % smaller. The loader supports them since glibc 2.36.
  include(CheckCXXSymbolExists)
  check_cxx_symbol_exists(DT_RELR elf.h BOOKSTORE_HAS_RELR)
  if(BOOKSTORE_HAS_RELR)
    add_link_options(-Wl,-z,pack-relative-relocs)
  endif()
endif()

# Makes __FILE__ relative, so that CHECK messages show src/... and ccache hits across clones.
add_compile_options("-fmacro-prefix-map=${CMAKE_SOURCE_DIR}/=")
add_compile_options(-pthread)  # set globally, so that tests can share precompiled headers
add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wnon-virtual-dtor -Wno-missing-field-initializers)

# In a unity build GCC treats each .cc file as a header and warns about its anonymous namespace.
if(BOOKSTORE_UNITY AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  add_compile_options(-Wno-subobject-linkage)
endif()

# CI sets the environment variable. It is off by default, so that a new compiler's warnings cannot
# stop a shop from building. Sanitizer builds are exempt: instrumentation causes false warnings.
option(BOOKSTORE_WERROR "Treat warnings as errors" "$ENV{BOOKSTORE_WERROR}")
if(BOOKSTORE_WERROR AND NOT BOOKSTORE_SANITIZE)
  add_compile_options(-Werror)
endif()

# Line coverage (--suite coverage). Built without optimisation, so that counts map to source lines.
option(BOOKSTORE_COVERAGE "Instrument for line coverage" OFF)
if(BOOKSTORE_COVERAGE)
  add_compile_options(--coverage -O0)
  add_link_options(--coverage)
endif()

set(BOOKSTORE_SANITIZE "" CACHE STRING "address,undefined or thread; with fuzzer-no-link for libFuzzer; empty for none")
if(BOOKSTORE_SANITIZE)
  add_compile_options(-fsanitize=${BOOKSTORE_SANITIZE} -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${BOOKSTORE_SANITIZE})
endif()

# Hardening, after the OpenSSF Compiler Options Hardening Guide. tests/hardening checks the binaries.
include(CheckPIESupported)
check_pie_supported()  # without this call, CMake does not pass -pie to the linker
add_compile_options(-fstack-protector-strong -fstack-clash-protection)
add_compile_definitions(_GLIBCXX_ASSERTIONS)
add_link_options(-Wl,-z,relro,-z,now,-z,noexecstack)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  add_compile_options(-fcf-protection)
endif()
# Fortified functions need optimisation and bypass the sanitizers' own checks.
if(NOT BOOKSTORE_SANITIZE AND NOT BOOKSTORE_COVERAGE)
  add_compile_options(-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=3)
endif()
