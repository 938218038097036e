# Generates version.cc. Run with `cmake -P` and SOURCE_DIR, OUTPUT, PROJECT_VERSION and REVISION
# defined. An empty REVISION stands for the current commit.
# Without the test for .git, a source archive would get the commit of a repository that contains it.
if(REVISION STREQUAL "" AND EXISTS "${SOURCE_DIR}/.git")
  execute_process(COMMAND git -C "${SOURCE_DIR}" rev-parse --short HEAD
                  OUTPUT_VARIABLE REVISION OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
endif()
configure_file("${CMAKE_CURRENT_LIST_DIR}/version.cc.in" "${OUTPUT}" @ONLY)
