# The tests of the long suites that run a tool or a script. Suites that are a single GoogleTest
# binary are declared beside their sources.
file(READ "${CMAKE_SOURCE_DIR}/CMakePresets.json" presets)

# suite_test(NAME name SUITE label COMMAND ... [ARGUMENTS ...] [SLICE ...] <bookstore_command_test options>)
#
# Registers COMMAND with ARGUMENTS in the suite. With SLICE, also registers the test <name>_slice,
# which runs COMMAND with those arguments instead and belongs to the suite `slice`.
function(suite_test)
  cmake_parse_arguments(ARG "SERIAL" "NAME;SUITE" "COMMAND;ARGUMENTS;SLICE;LABELS;BUILDS;PACKAGES" ${ARGN})
  if(NOT presets MATCHES "\"name\": \"${ARG_SUITE}\"")
    message(FATAL_ERROR "The suite ${ARG_SUITE} needs a test preset in CMakePresets.json")
  endif()
  if("python3-pytest" IN_LIST ARG_PACKAGES)
    list(APPEND ARG_PACKAGES python3-jsonschema)  # The scenarios' HTTP client imports it.
  endif()
  set(options BUILDS ${ARG_BUILDS} PACKAGES ${ARG_PACKAGES})
  if(ARG_SERIAL)
    list(APPEND options SERIAL)
  endif()
  bookstore_command_test(NAME ${ARG_NAME} LABELS ${ARG_SUITE} ${ARG_LABELS} TIMEOUT 3600 ${options}
    COMMAND ${ARG_COMMAND} ${ARG_ARGUMENTS})
  if(ARG_SLICE)
    bookstore_command_test(NAME ${ARG_NAME}_slice LABELS slice ${ARG_LABELS} TIMEOUT 900 ${options}
      COMMAND ${ARG_COMMAND} ${ARG_SLICE})
  endif()
endfunction()

# Model checking and simulation.
foreach(model IN ITEMS checkout_models clean_up_models payment_models)
  suite_test(NAME ${model} SUITE models BUILDS ${model} COMMAND $<TARGET_FILE:${model}> SLICE --slice)
  suite_test(NAME ${model}_mutants SUITE mutants LABELS slice BUILDS ${model}
    COMMAND $<TARGET_FILE:${model}> --mutants)
endforeach()
suite_test(NAME sim_mutants SUITE mutants BUILDS raft_sim_mutants
  COMMAND $<TARGET_FILE:raft_sim_mutants> SLICE --starts 1)
suite_test(NAME sim_raft SUITE sim BUILDS raft_sim_main COMMAND $<TARGET_FILE:raft_sim_main> --minutes 2
  ARGUMENTS --seeds 2000 --twice 200 SLICE --seeds 300 --twice 30 --seed {seed})
suite_test(NAME sim_shop SUITE sim BUILDS raft_sim_main COMMAND $<TARGET_FILE:raft_sim_main> --shop --minutes 0.5
  ARGUMENTS --seeds 2000 --twice 200 SLICE --seeds 300 --twice 30 --seed {seed})
suite_test(NAME tokenizer_reference SUITE ranking BUILDS tokenizer_conformance_main
  COMMAND ./bookstore check tokenizer SLICE --lines 50000 --code-point-step 16 --seed {seed})

# Services with a real database.
foreach(binary IN ITEMS inventory_store_test payment_test)
  string(REGEX REPLACE "_.*" "_sequences" name ${binary})
  suite_test(NAME ${name} SUITE sequences LABELS database BUILDS ${binary}
    COMMAND env BOOKSTORE_SEED={seed} GTEST_FILTER=*Sequences*
    ARGUMENTS BOOKSTORE_SEQUENCES=10000 $<TARGET_FILE:${binary}>
    SLICE BOOKSTORE_SEQUENCES=2000 $<TARGET_FILE:${binary}>)
endforeach()
suite_test(NAME clean_up_stress SUITE clean-up LABELS database BUILDS clean_up_stress
  COMMAND $<TARGET_FILE:clean_up_stress> --seed {seed} ARGUMENTS --orders 10000 SLICE --orders 1000)
bookstore_command_test(NAME faults_slice LABELS slice database BUILDS apps faults_test SERIAL TIMEOUT 900
  COMMAND env BOOKSTORE_SLICE={seed} $<TARGET_FILE:faults_test>)
bookstore_command_test(NAME races_slice LABELS slice database BUILDS apps integration_races_test SERIAL TIMEOUT 400
  COMMAND env BOOKSTORE_SLICE={seed} $<TARGET_FILE:integration_races_test> --gtest_filter=TwoOrchestrators.*)
if(BOOKSTORE_CRASH_POINTS)
  bookstore_command_test(NAME crash_points_slice LABELS crash-slice database BUILDS apps crash_points_test
    SERIAL TIMEOUT 900 COMMAND env BOOKSTORE_SLICE={seed} $<TARGET_FILE:crash_points_test>)
  suite_test(NAME clean_up_crash_points SUITE crash-points LABELS crash-slice database BUILDS clean_up_stress SERIAL
    COMMAND $<TARGET_FILE:clean_up_stress> --orders 400 --tombstone-seconds 5)
endif()

# Whole platforms started with ./bookstore up: the pytest scenarios in tests/system.
set(pytest /usr/bin/python3 -B -m pytest -p no:cacheprovider --verbose -ra --durations=0 --seed={seed})
suite_test(NAME readme SUITE readme LABELS slice BUILDS apps bookstore_bench PACKAGES python3-pytest
  COMMAND ${pytest} tests/system/test_readme.py)
foreach(suite IN ITEMS chaos cluster)
  suite_test(NAME ${suite} SUITE ${suite} BUILDS apps bookstore_bench bookstore_chaos PACKAGES python3-pytest SERIAL
    COMMAND ${pytest} tests/system/test_${suite}.py SLICE --slice)
endforeach()
suite_test(NAME slow_host SUITE slow-host BUILDS apps chaos_slow_disk PACKAGES python3-pytest SERIAL
  COMMAND ${pytest} -rA tests/system/test_slow_host.py)
suite_test(NAME failover_system SUITE failover BUILDS apps chaos_process_faults PACKAGES python3-pytest python3-venv SERIAL
  COMMAND ${pytest} -rA tests/system/test_failover.py)
set_tests_properties(failover_system PROPERTIES TIMEOUT 7200)
bookstore_command_test(NAME soak LABELS soak BUILDS apps PACKAGES python3-pytest python3-jsonschema SERIAL TIMEOUT 4800
  COMMAND ${pytest} -s --tb=short tests/system/soak)
suite_test(NAME order_cost SUITE cost BUILDS apps bookstore_bench PACKAGES python3-pytest SERIAL
  COMMAND ${pytest} tests/system/test_order_cost.py SLICE --slice)
suite_test(NAME recovery SUITE recovery BUILDS apps PACKAGES python3-pytest iproute2 SERIAL
  COMMAND ${pytest} tests/system/test_recovery.py SLICE --slice)
suite_test(NAME maintenance SUITE recovery BUILDS apps PACKAGES python3-pytest SERIAL
  COMMAND ${pytest} tests/system/test_maintenance.py)
suite_test(NAME continuous_backup SUITE recovery BUILDS apps PACKAGES python3-pytest pgbackrest procps openssl SERIAL
  COMMAND ${pytest} tests/system/test_backup.py)
suite_test(NAME restore SUITE recovery BUILDS apps PACKAGES python3-pytest pgbackrest procps SERIAL
  COMMAND ${pytest} tests/system/test_restore.py)
suite_test(NAME postgres_servers SUITE postgres BUILDS apps PACKAGES python3-pytest openssl pgbouncer SERIAL
  COMMAND ${pytest} tests/system/postgres)
suite_test(NAME security SUITE security BUILDS apps PACKAGES python3-pytest nginx-light openssl SERIAL
  COMMAND ${pytest} tests/system/security SLICE --slice)
suite_test(NAME ranking SUITE ranking BUILDS apps bookstore_bench PACKAGES python3-pytest SERIAL
  COMMAND ${pytest} tests/system/ranking)
suite_test(NAME catalogue_system SUITE catalogue BUILDS apps SERIAL
  PACKAGES python3-pytest python3-venv nginx-light chromium default-jre-headless
  COMMAND ${pytest} tests/system/catalogue)
suite_test(NAME stripe_system SUITE stripe BUILDS apps bookstore_bench stripe_test SERIAL
  PACKAGES python3-pytest python3-venv python3-yaml chromium openssl
  COMMAND ${pytest} tests/system/stripe)
suite_test(NAME fulfilment_system SUITE fulfilment BUILDS apps SERIAL PACKAGES python3-pytest python3-venv openssl
  COMMAND ${pytest} tests/system/fulfilment --ignore tests/system/fulfilment/test_shelf.py)
suite_test(NAME shelf SUITE fulfilment BUILDS apps SERIAL PACKAGES python3-pytest
  COMMAND ${pytest} tests/system/fulfilment/test_shelf.py SLICE --slice)
suite_test(NAME schemathesis SUITE schemathesis BUILDS apps PACKAGES python3-pytest python3-venv
  COMMAND ${pytest} tests/system/test_schemathesis.py SLICE --slice)
suite_test(NAME pages SUITE pages BUILDS apps PACKAGES python3-pytest chromium SERIAL
  COMMAND ${pytest} tests/system/test_pages.py ARGUMENTS -k "not browsers.test.js" SLICE --slice)
suite_test(NAME browsers SUITE pages BUILDS apps PACKAGES python3-pytest chromium firefox-esr SERIAL
  COMMAND ${pytest} tests/system/test_pages.py -k browsers.test.js)
suite_test(NAME compatibility SUITE upgrade BUILDS apps PACKAGES python3-pytest xz-utils SERIAL
  COMMAND ${pytest} tests/system/test_compatibility.py SLICE --slice)
suite_test(NAME rolling_upgrade SUITE upgrade BUILDS apps bookstore_bench order_executor_ahead SERIAL
  COMMAND sh -c [[python3 -B tests/upgrade/rolling_upgrade.py "$1" "$2" --model "$BOOKSTORE_MODEL_DIR"]] sh
          "${CMAKE_BINARY_DIR}/bin" $<TARGET_FILE:order_executor_ahead>)

# Deployments without the supervisor.
set(standalone standalone discovery traces dashboard)
list(TRANSFORM standalone REPLACE ".+" "tests/system/deploy/test_\\0.py")
suite_test(NAME standalone SUITE standalone BUILDS apps bookstore_bench SERIAL
  PACKAGES python3-pytest python3-venv python3-yaml iproute2
  COMMAND ${pytest} ${standalone})
foreach(name IN ITEMS image compose debian release)
  suite_test(NAME package_${name} SUITE packages BUILDS apps SERIAL
    PACKAGES python3-pytest python3-venv mmdebstrap systemd-container podman runc catatonit netavark aardvark-dns
             iproute2 iptables procps
    COMMAND ${pytest} tests/system/deploy/test_${name}.py)
endforeach()
suite_test(NAME source_build SUITE dist SERIAL PACKAGES python3-pytest mmdebstrap podman runc netavark
  COMMAND ${pytest} tests/system/deploy/test_source_build.py)
set(kubernetes_packages python3-pytest python3-venv python3-yaml mmdebstrap podman runc netavark containerd
  containernetworking-plugins iptables iproute2 catatonit)
suite_test(NAME kubernetes SUITE kubernetes BUILDS apps PACKAGES ${kubernetes_packages} SERIAL
  COMMAND ${pytest} tests/system/kubernetes -m "not smoke")
set_tests_properties(kubernetes PROPERTIES TIMEOUT 7200)
suite_test(NAME kubernetes_smoke SUITE kubernetes BUILDS apps PACKAGES ${kubernetes_packages} SERIAL
  COMMAND ${pytest} tests/system/kubernetes -m smoke)

# In the default suite, because only the type check finds a field of the API that a form would clear.
bookstore_command_test(NAME web_test LABELS fast TIMEOUT 600 COMMAND tools/lint.sh web)
bookstore_command_test(NAME web_build_test LABELS fast COMMAND python3 tools/web_test.py)
bookstore_command_test(NAME waiting_test LABELS fast
  COMMAND env PYTHONPATH=tests/system python3 -B -m unittest support.waiting_test)

# First starts on minimal systems. All but the first case compile the whole project.
foreach(case IN ITEMS installation_failures conda_without_root debian_12 debian_13)
  bookstore_command_test(NAME toolchain_${case} LABELS toolchain SERIAL TIMEOUT 7200 PACKAGES python3-pytest mmdebstrap
    COMMAND ${pytest} -rA tests/system/test_toolchain.py::test_${case})
endforeach()

# Static checks.
suite_test(NAME lint_format SUITE lint PACKAGES clang-format-16 COMMAND tools/lint.sh format)
suite_test(NAME lint_tidy SUITE lint PACKAGES clang-tidy-22 SERIAL COMMAND tools/lint.sh tidy_changed)
bookstore_command_test(NAME tidy LABELS tidy PACKAGES clang-tidy-22 SERIAL TIMEOUT 10800 COMMAND tools/lint.sh tidy)
suite_test(NAME lint_python SUITE lint PACKAGES python3-venv COMMAND tools/lint.sh python)
suite_test(NAME lint_scripts SUITE lint PACKAGES shellcheck COMMAND tools/lint.sh scripts)
suite_test(NAME lint_javascript SUITE lint COMMAND tools/lint.sh javascript)
suite_test(NAME lint_docs SUITE lint PACKAGES python3-venv COMMAND tools/docs.sh build)
suite_test(NAME lint_alerts SUITE lint COMMAND tools/promtool.sh test rules data/alerts_test.yml)
suite_test(NAME lint_workflows SUITE lint COMMAND tools/lint.sh workflows)
suite_test(NAME lint_version SUITE lint COMMAND tools/release.sh check)
suite_test(NAME headers SUITE headers
  COMMAND ${CMAKE_COMMAND} --build "${CMAKE_BINARY_DIR}" --target all_verify_interface_header_sets)

if(BOOKSTORE_COVERAGE)
  set(binaries raft_test raft_scenarios_test raft_conformance_test raft_sim_test order_executor_core_test)
  list(TRANSFORM binaries REPLACE ".+" "$<TARGET_FILE:\\0>" OUTPUT_VARIABLE programs)
  suite_test(NAME raft_coverage SUITE coverage BUILDS ${binaries}
    COMMAND python3 tools/raft_coverage.py "${CMAKE_SOURCE_DIR}" "${CMAKE_BINARY_DIR}" ${programs})
endif()
