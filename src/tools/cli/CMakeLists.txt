# The commands of ./bookstore and bookstorectl.

# The command summaries are embedded from the help text that ./bookstore prints.
set(help "${CMAKE_SOURCE_DIR}/tools/help.txt")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${help}")
file(READ "${help}" BOOKSTORE_HELP)
configure_file(command_summary.cc.in command_summary.cc @ONLY)

bookstore_library(NAME reconcile_core LAYER 4
  HDRS recovery/reconcile_plan.h SRCS recovery/reconcile_plan.cc
  DEPS base inventory_core money orders_core payment_core EXTERNAL absl)

bookstore_test(NAME reconcile_core_test LABELS fast pure DEPS reconcile_core
  SRCS recovery/reconcile_plan_test.cc)

bookstore_library(NAME cli LAYER 7
  HDRS common_options.h deploy/deploy_commands.h operators/operator_commands.h operators/record_command.h
       admin_client.h audit/audit.h audit/damaged_orders.h audit/executor_check.h audit/provider_ledger.h audit/refund_queries.h cluster/breaker_text.h cluster/breakers_command.h errors.h audit/causality_check.h local/certificates_command.h local/keys_command.h cli.h cluster/cluster_command.h command_summary.h commands.h ctl.h cluster/cluster_options.h
       demo/demo.h catalogue/embed_command.h catalogue/embed_jsonl.h orders/override_periods.h catalogue/import_options.h catalogue/import_report_text.h orders/order_trace.h orders/order_text.h orders/orders_command.h orders/customers_command.h demo/shop_client.h
       orders/timeline_diagram.h orders/event_descriptions.h local/readiness_text.h local/settings_command.h local/up_options.h
       demo/fault_server.h demo/demo_load.h
       fraud/backtest_report.h fraud/fraud_command.h fraud/past_orders.h
       suggestions/exclusion_commands.h suggestions/shop_history.h suggestions/study_options.h suggestions/suggestions_command.h
       recovery/backup_command.h recovery/backup_folder.h recovery/backup_options.h recovery/restore_command.h
       recovery/lost_orders.h recovery/reconcile_command.h recovery/reconcile_members.h recovery/reconcile_procedure.h recovery/reconcile_store.h
       fraud/admin_commands.h
  SRCS common_options.cc deploy/idle_command.cc deploy/migrate_command.cc deploy/secrets_command.cc demo/smoke.cc
       operators/audit_log_command.cc operators/record_command.cc operators/tokens_command.cc
       admin_client.cc audit/audit.cc audit/damaged_orders.cc audit/executor_check.cc audit/provider_ledger.cc audit/audit_command.cc cluster/breaker_text.cc cluster/breakers_command.cc errors.cc audit/causality_check.cc local/certificates_command.cc local/keys_command.cc cli.cc cluster/cluster_command.cc ctl.cc
       cluster/cluster_options.cc demo/demo.cc catalogue/embed_command.cc catalogue/embed_jsonl.cc orders/override_periods.cc catalogue/import_command.cc catalogue/import_options.cc
       catalogue/import_report_text.cc catalogue/export_command.cc
       local/logs_command.cc orders/order_trace.cc orders/order_text.cc orders/orders_command.cc orders/customers_command.cc demo/fault_server.cc demo/demo_load.cc demo/shop_client.cc orders/timeline_diagram.cc
       local/status_command.cc orders/event_descriptions.cc local/readiness_text.cc local/up_down.cc local/settings_command.cc local/up_options.cc orders/explain_command.cc
       fraud/backtest_command.cc fraud/backtest_report.cc fraud/fraud_command.cc fraud/model_commands.cc fraud/past_orders.cc
       suggestions/exclusion_commands.cc suggestions/fit_command.cc suggestions/shop_history.cc suggestions/study_options.cc
       suggestions/suggestions_command.cc suggestions/weights_command.cc
       recovery/backup_command.cc recovery/backup_folder.cc recovery/backup_options.cc recovery/restore_command.cc
       recovery/lost_orders.cc recovery/reconcile_command.cc recovery/reconcile_members.cc recovery/reconcile_options.cc
       recovery/reconcile_procedure.cc recovery/reconcile_store.cc
       fraud/admin_commands.cc
       "${CMAKE_CURRENT_BINARY_DIR}/command_summary.cc"
  DEPS base catalogue catalogue_core catalogue_files catalogue_tables causality checkers checkout_core
       cluster_record configuration contracts crypto documents_core embedding embedding_core executor_client
       failure_policy failure_policy_file fraud_detection_core fraud_detection_evaluation fraud_detection_learning
       fraud_store fulfilment http ids json keys learning money operators operators_core orders orders_core
       payment_core platform postgres process reconcile_core rpc shop_core shop_settings suggestions
       suggestions_core suggestions_training_core telemetry terminal validation
  EXTERNAL absl cli11 threads)

bookstore_test(NAME cli_test LABELS fast database DEPS cli ids postgres_test_database
  SRCS admin_client_test.cc audit/audit_test.cc command_summary_test.cc common_options_test.cc ctl_test.cc catalogue/embed_jsonl_test.cc orders/override_periods_test.cc log_events_test.cc orders/order_trace_test.cc orders/order_text_test.cc
       demo/shop_client_test.cc orders/timeline_diagram_test.cc local/status_command_test.cc local/readiness_text_test.cc
       demo/fault_server_test.cc fraud/backtest_command_test.cc)

bookstore_test(NAME reconcile_test LABELS fast database DEPS cli postgres_test_database
  SRCS recovery/reconcile_members_test.cc recovery/reconcile_store_test.cc)

bookstore_test(NAME backup_test LABELS fast database TIMEOUT 300 DEPS cli keys postgres_test_database
  SRCS recovery/backup_test.cc)
