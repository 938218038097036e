# Builds the simulator again from copies of the production sources that contain the mutants.
set(copies "${CMAKE_CURRENT_BINARY_DIR}/mutated")
set(tables "${CMAKE_CURRENT_SOURCE_DIR}/core.toml" "${CMAKE_CURRENT_SOURCE_DIR}/log.toml"
    "${CMAKE_CURRENT_SOURCE_DIR}/shop.toml" "${CMAKE_CURRENT_SOURCE_DIR}/recovery.toml")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${tables})
set(changed "")
foreach(table IN LISTS tables)
  file(STRINGS "${table}" lines REGEX "^file = ")
  foreach(line IN LISTS lines)
    string(REGEX REPLACE "^file = \"(.+)\"$" "\\1" file "${line}")
    list(APPEND changed "${file}")
  endforeach()
endforeach()
list(REMOVE_DUPLICATES changed)
list(TRANSFORM changed PREPEND "${copies}/" OUTPUT_VARIABLE copied)
list(TRANSFORM changed PREPEND "${CMAKE_SOURCE_DIR}/" OUTPUT_VARIABLE originals)
set(mutate python3 "${CMAKE_CURRENT_SOURCE_DIR}/mutate.py" "${CMAKE_SOURCE_DIR}")
add_custom_command(OUTPUT ${copied} "${copies}/cases.cc" COMMAND ${mutate} "${copies}"
  DEPENDS mutate.py ${tables} ${originals} COMMENT "Generating the mutated sources" VERBATIM)

set(sources "")
foreach(source IN LISTS sim_sources)
  list(APPEND sources "${CMAKE_SOURCE_DIR}/tests/sim/${source}")
endforeach()
foreach(library IN ITEMS raft order_executor_core order_executor_node inventory_core payment_core
        order_executor_fakes participants_in_memory)
  get_target_property(files ${library} SOURCES)
  get_target_property(folder ${library} SOURCE_DIR)
  list(FILTER files EXCLUDE REGEX "^server/")  # The simulator replaces Node.
  foreach(file IN LISTS files)
    string(REPLACE "${CMAKE_SOURCE_DIR}/" "${copies}/" copy "${folder}/${file}")
    if(NOT copy IN_LIST copied)
      set(copy "${folder}/${file}")
    endif()
    list(APPEND sources "${copy}")
  endforeach()
endforeach()
add_executable(raft_sim_mutants EXCLUDE_FROM_ALL "${copies}/cases.cc" main.cc ${sources})
# The mutated headers take precedence over the originals.
list(TRANSFORM BOOKSTORE_GROUP_ORDER PREPEND "${copies}/" OUTPUT_VARIABLE copied_roots)
target_include_directories(raft_sim_mutants PRIVATE ${copied_roots} "${CMAKE_SOURCE_DIR}"
  ${BOOKSTORE_INCLUDE_ROOTS})
target_link_libraries(raft_sim_mutants PRIVATE base causality cluster_record_core orders_core participant_core
  crash ids money validation)
set_target_properties(raft_sim_mutants PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin"
                      EXPORT_COMPILE_COMMANDS OFF)
# Never built: it gives clangd and clang-tidy a command for the only source that no other target has.
add_library(raft_sim_mutants_main OBJECT EXCLUDE_FROM_ALL main.cc)
target_link_libraries(raft_sim_mutants_main PRIVATE raft_sim)

# Fails in the fast suite when a source line that a mutant replaces has changed.
bookstore_command_test(NAME raft_sim_mutants_table LABELS fast COMMAND ${mutate})
