# `cmake --install BUILD --prefix PREFIX --component NAME` (docs/adr/0069). The components are:
#   runtime  the stripped programs, the schema, the data files, the web pages and the model
#   debug    the programs' symbols, in lib/debug/.build-id
# The programs find each other and their data relative to their own path (base/installation.h), so
# the folders below PREFIX are fixed.
set(BOOKSTORE_PAGES "${CMAKE_SOURCE_DIR}/build/web" CACHE PATH "Built web pages to install")
set(BOOKSTORE_MODEL "${CMAKE_SOURCE_DIR}/.cache/model" CACHE PATH "Embedding model to install")
# A service account must be able to read the tree, whatever the umask.
set(CMAKE_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS
    OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)

function(bookstore_install_program name folder)
  install(PROGRAMS "$<TARGET_FILE:${name}_main>" DESTINATION ${folder} COMPONENT runtime)
  install(CODE "execute_process(COMMAND_ERROR_IS_FATAL ANY COMMAND \"${CMAKE_STRIP}\"
    \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${folder}/${name}\")" COMPONENT runtime)
  install(CODE "
    set(program \"$<TARGET_FILE:${name}_main>\")
    set(readelf \"${CMAKE_READELF}\")
    set(objcopy \"${CMAKE_OBJCOPY}\")
    include(\"${CMAKE_SOURCE_DIR}/cmake/install_symbols.cmake\")" COMPONENT debug)
endfunction()

bookstore_install_program(bookstore bin)
foreach(name IN ITEMS orchestrator order_executor payment inventory fraud_detection
                      transaction_verification suggestions)
  bookstore_install_program(${name} libexec/bookstore)
endforeach()

install(DIRECTORY db data DESTINATION share/bookstore COMPONENT runtime PATTERN "*_test.yml" EXCLUDE)
install(DIRECTORY "${BOOKSTORE_PAGES}/" DESTINATION share/bookstore/web COMPONENT runtime)
install(DIRECTORY "${BOOKSTORE_MODEL}/" DESTINATION share/bookstore/model COMPONENT runtime)
