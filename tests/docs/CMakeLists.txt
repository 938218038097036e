bookstore_test(NAME docs_test LABELS fast pure DEPS orders_core SRCS docs_test.cc)
bookstore_command_test(NAME script_help LABELS fast COMMAND bash tests/docs/help_test.sh)
