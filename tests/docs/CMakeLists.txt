bookstore_test(NAME docs_test LABELS fast pure DEPS orders_core SRCS docs_test.cc)

add_test(NAME script_help COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/help_test.sh" WORKING_DIRECTORY "${CMAKE_SOURCE_DIR}")
set_tests_properties(script_help PROPERTIES LABELS fast TIMEOUT 60)
