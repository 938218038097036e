# Generates version.cc. Run with `cmake -P` and SOURCE_DIR, OUTPUT and PROJECT_VERSION defined.
execute_process(COMMAND git -C "${SOURCE_DIR}" rev-parse --short HEAD
                OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
if(commit)
  set(BOOKSTORE_COMMIT " (${commit})")
endif()
configure_file("${CMAKE_CURRENT_LIST_DIR}/version.cc.in" "${OUTPUT}" @ONLY)
