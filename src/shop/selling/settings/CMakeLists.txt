# Reads the settings file. It is apart from selling_core, because it uses the address tables.
file(GLOB legal_pages CONFIGURE_DEPENDS "${CMAKE_SOURCE_DIR}/data/legal.example/*.md")
set(BOOKSTORE_EXAMPLE_FILES "")
foreach(file "${CMAKE_SOURCE_DIR}/data/shop.example.toml" ${legal_pages})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${file}")
  file(READ "${file}" text)
  get_filename_component(name "${file}" NAME)
  string(REPLACE ".example" "" name "${name}")
  string(APPEND BOOKSTORE_EXAMPLE_FILES "\n{\"${name}\", R\"example(${text})example\"},")
endforeach()
configure_file(example_files.cc.in example_files.cc @ONLY)

bookstore_library(NAME selling_settings
  HDRS field.h settings_file.h
  SRCS field.cc settings_file.cc "${CMAKE_CURRENT_BINARY_DIR}/example_files.cc"
  DEPS base catalogue_core covers_core i18n markup money selling_core validation
  EXTERNAL absl toml)

bookstore_test(NAME selling_settings_test LABELS fast pure DEPS selling_settings validation
  SRCS settings_file_test.cc)
