# Tests that span several modules, and the fakes that all tests share.
foreach(folder IN ITEMS fakes docs hardening layers history chaos integration failover canary clean_up crash_points faults
        models conformance scenarios/raft sim upgrade fuzz)
  add_subdirectory(${folder})
endforeach()

bookstore_command_test(NAME database_start BUILDS bookstore_main
  COMMAND tests/harness/database.sh start "${CMAKE_BINARY_DIR}")
bookstore_command_test(NAME database_stop COMMAND tests/harness/database.sh stop "${CMAKE_BINARY_DIR}")
set_tests_properties(database_start PROPERTIES FIXTURES_SETUP database)
set_tests_properties(database_stop PROPERTIES FIXTURES_CLEANUP database)
bookstore_command_test(NAME failure_report LABELS fast COMMAND python3 tests/harness/report_test.py)
bookstore_command_test(NAME toolchain_scripts LABELS fast COMMAND python3 tools/toolchain_test.py)

include(suites.cmake)
