# What operators type: ./bookstore's commands and bookstorectl.

# The command summaries are embedded from the help text that ./bookstore prints.
set(help "${CMAKE_SOURCE_DIR}/tools/help.txt")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${help}")
file(READ "${help}" BOOKSTORE_HELP)
configure_file(command_summary.cc.in command_summary.cc @ONLY)

bookstore_library(NAME cli LAYER 5
  HDRS admin_client.h audit.h breaker_text.h breakers_command.h complaint.h causality_check.h certificates_command.h cli.h cluster_command.h command_summary.h commands.h ctl.h ctl_cluster.h
       demo.h embed.h embed_lines.h holds.h import_options.h order_story.h order_text.h orders_command.h shop.h
       space_time.h story_words.h turned_away.h up_options.h
       play_door.h play_orders.h
  SRCS admin_client.cc audit.cc audit_command.cc breaker_text.cc breakers_command.cc complaint.cc causality_check.cc certificates_command.cc cli.cc cluster_command.cc ctl.cc
       ctl_cluster.cc demo.cc embed.cc embed_lines.cc holds.cc import_command.cc import_options.cc
       logs_command.cc order_story.cc order_text.cc orders_command.cc play_door.cc play_orders.cc shop.cc space_time.cc
       status_command.cc story_words.cc turned_away.cc up_down.cc up_options.cc why_command.cc
       "${CMAKE_CURRENT_BINARY_DIR}/command_summary.cc"
  DEPS base json catalogue_core catalogue causality contracts crypto embedding embedding_core executor_client failure_policy_file http platform rpc
       postgres suggestions telemetry terminal transaction_verification_core
  EXTERNAL absl cli11 threads)

bookstore_test(NAME cli_test LABELS fast database DEPS cli postgres_test_database
  SRCS admin_client_test.cc audit_test.cc command_summary_test.cc ctl_test.cc embed_lines_test.cc holds_test.cc log_events_test.cc order_story_test.cc order_text_test.cc
       shop_test.cc space_time_test.cc status_command_test.cc turned_away_test.cc
       play_door_test.cc)
