file(GLOB template_files CONFIGURE_DEPENDS "${CMAKE_SOURCE_DIR}/data/templates/*")
set(BOOKSTORE_TEMPLATE_FILES "")
foreach(file ${template_files})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${file}")
  file(READ "${file}" text)
  get_filename_component(name "${file}" NAME)
  string(APPEND BOOKSTORE_TEMPLATE_FILES "\n{\"${name}\", R\"template(${text})template\"},")
endforeach()
configure_file(default_files.cc.in default_files.cc @ONLY)

bookstore_library(NAME documents_core
  HDRS example.h documents.h templates.h variables.h
  SRCS example.cc documents.cc templates.cc variables.cc
       "${CMAKE_CURRENT_BINARY_DIR}/default_files.cc"
  DEPS base checkout_core fulfilment_core i18n json markup money orders_core selling_core
  EXTERNAL absl mustache)

bookstore_library(NAME documents
  HDRS packing_store.h sales_export.h
  SRCS packing_store.cc sales_export.cc
  DEPS base catalogue_formats documents_core fulfilment fulfilment_core i18n ids money orders postgres
  EXTERNAL absl)

bookstore_test(NAME documents_core_test LABELS fast pure DEPS documents_core
  SRCS documents_test.cc templates_test.cc)
bookstore_test(NAME documents_test LABELS fast database DEPS documents postgres_test_database
  SRCS queries_test.cc)
