# The commands of the program `bookstore`.

# The command summaries are embedded from the help text that ./bookstore prints.
set(help "${CMAKE_SOURCE_DIR}/tools/help.txt")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${help}")
file(READ "${help}" BOOKSTORE_HELP)
configure_file(command_summary.cc.in command_summary.cc @ONLY)

bookstore_library(NAME reconcile_core
  HDRS recovery/reconcile_plan.h SRCS recovery/reconcile_plan.cc
  DEPS base inventory_core money orders_core payment_core EXTERNAL absl)

bookstore_test(NAME reconcile_core_test LABELS fast pure DEPS reconcile_core
  SRCS recovery/reconcile_plan_test.cc)

bookstore_library(NAME cli
  HDRS admin_client.h cli.h command_line.h command_summary.h commands.h exit_code.h shop.h
       audit/audit.h audit/causality_check.h audit/damaged_orders.h audit/provider_ledger.h audit/refund_queries.h
       catalogue/embed_jsonl.h catalogue/import_report_text.h
       cluster/cluster_connection.h
       demo/demo.h demo/fault_server.h demo/shop_client.h
       fraud/backtest_report.h fraud/past_orders.h
       local/readiness_text.h
       operators/record_command.h
       orders/event_descriptions.h orders/order_text.h orders/order_trace.h
       orders/timeline_diagram.h
       recovery/backup_command.h recovery/backup_folder.h recovery/reconcile_members.h
       recovery/reconcile_procedure.h recovery/reconcile_store.h recovery/restore.h
       recovery/reconcile_command.h recovery/recovery_target.h recovery/repository_recovery.h recovery/restore_plan.h
       suggestions/study_options.h
  SRCS admin_client.cc cli.cc command_line.cc exit_code.cc shop.cc
       audit/audit.cc audit/audit_command.cc audit/causality_check.cc audit/check_command.cc audit/damaged_orders.cc
       audit/provider_ledger.cc
       catalogue/embed_command.cc catalogue/embed_jsonl.cc catalogue/export_command.cc catalogue/import_command.cc
       catalogue/import_report_text.cc
       cluster/breakers_command.cc cluster/cluster_command.cc cluster/cluster_connection.cc cluster/resize_command.cc
       demo/demo.cc demo/fault_server.cc demo/shop_client.cc demo/smoke.cc
       deploy/archive_command.cc deploy/migrate_command.cc deploy/secrets_command.cc
       fraud/backtest_command.cc fraud/backtest_report.cc fraud/fraud_command.cc fraud/model_commands.cc
       fraud/past_orders.cc
       local/keys_command.cc local/logs_command.cc local/readiness_text.cc local/settings_command.cc
       local/status_command.cc local/up_down.cc
       operators/audit_log_command.cc operators/record_command.cc operators/tokens_command.cc
       orders/customers_command.cc orders/event_descriptions.cc orders/explain_command.cc orders/order_text.cc
       orders/order_trace.cc orders/orders_command.cc orders/timeline_diagram.cc
       recovery/backup_command.cc recovery/backup_folder.cc recovery/reconcile_command.cc
       recovery/reconcile_members.cc recovery/reconcile_procedure.cc recovery/reconcile_store.cc
       recovery/recovery_target.cc recovery/repository_recovery.cc recovery/restore.cc recovery/restore_command.cc
       recovery/restore_checks.cc recovery/restore_install.cc recovery/restore_report.cc
       suggestions/fit_command.cc suggestions/study_options.cc suggestions/suggestions_command.cc
       "${CMAKE_CURRENT_BINARY_DIR}/command_summary.cc"
  DEPS backup_state base catalogue catalogue_core catalogue_files catalogue_formats causality checkers checkout_core
       cluster_record configuration contracts crypto documents_core embedding embedding_core executor_client
       failure_policy failure_policy_file fraud_detection_core fraud_detection_evaluation fraud_detection_learning
       fraud_store fulfilment http ids json keys learning money operators operators_core orders orders_core
       payment_core platform postgres process reconcile_core rpc selling_core selling_settings suggestions
       suggestions_core suggestions_training_core telemetry terminal validation
  EXTERNAL absl cli11 threads)

bookstore_test(NAME cli_test LABELS fast database DEPS cli ids postgres_test_database
  SRCS shop_test.cc audit/audit_test.cc command_summary_test.cc command_line_test.cc cli_test.cc catalogue/embed_jsonl_test.cc log_events_test.cc orders/order_trace_test.cc orders/order_text_test.cc
       demo/shop_client_test.cc orders/timeline_diagram_test.cc local/status_command_test.cc local/readiness_text_test.cc
       demo/fault_server_test.cc fraud/backtest_command_test.cc)

bookstore_test(NAME reconcile_test LABELS fast database DEPS cli postgres_test_database
  SRCS recovery/reconcile_members_test.cc recovery/reconcile_store_test.cc)

bookstore_test(NAME backup_test LABELS fast database TIMEOUT 300 DEPS cli keys postgres_test_database
  SRCS recovery/backup_test.cc recovery/recovery_target_test.cc)
