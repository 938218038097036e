# Stress test of checker clean-up under message loss, duplication and crashes: `./bookstore test
# --suite clean-up`.
add_executable(clean_up_stress lossy_proxy.cc instrumented_checker.cc stress_main.cc)
target_link_libraries(clean_up_stress PRIVATE checkout checkout_fakes postgres_test_database)
