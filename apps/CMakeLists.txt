# Each <name>_main.cc becomes the target <name>_main and the binary bin/<name>. `bookstore` is
# the command-line program; the others are the services. `apps` builds them all.
add_custom_target(apps)

function(app name)
  bookstore_app(NAME ${name}_main OUTPUT ${name} SRCS ${name}_main.cc DEPS ${ARGN} configuration)
  add_dependencies(apps ${name}_main)
endfunction()

app(transaction_verification transaction_verification process)
app(fraud_detection fraud_detection process)
app(suggestions suggestions process)
app(inventory inventory process)
app(payment payment process stripe)
app(order_executor order_executor process)
app(orchestrator catalogue going_live i18n orchestrator process)
app(bookstore cli)

set(programs transaction_verification fraud_detection suggestions inventory payment order_executor orchestrator)
list(TRANSFORM programs REPLACE ".+" "$<TARGET_FILE:\\0_main>")
bookstore_command_test(NAME service_options_test LABELS fast BUILDS apps COMMAND apps/options_test.sh ${programs})
