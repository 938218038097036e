bookstore_command_test(NAME layer_check LABELS fast COMMAND bash tests/layers/layers_test.sh)
