# catalogue_core (no I/O): book model, CSV and request parsing, query planning, rank fusion.
# catalogue (PostgreSQL): book store, import, keyword search, facet counts.
bookstore_library(NAME catalogue_core
  HDRS book.h book_fields.h book_names.h import/book_validation.h import/book_row.h import/book_source.h search/browse_request.h search/qualifiers.h search/rank_fusion.h isbn.h language.h price.h import/text_encoding.h search/text_match.h series.h search/series_match.h search/trade_numbers.h
  SRCS search/browse_request.cc search/qualifiers.cc search/rank_fusion.cc isbn.cc import/book_row.cc import/book_validation.cc language.cc price.cc import/text_encoding.cc search/text_match.cc series.cc search/series_match.cc search/trade_numbers.cc
  DEPS base i18n ids money
  EXTERNAL absl iconv)

bookstore_library(NAME catalogue_work PROFILE cpu_bound HDRS work.h SRCS work.cc
  DEPS base catalogue_core embedding_core
  EXTERNAL absl)

set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS tables/layouts.json "${CMAKE_SOURCE_DIR}/data/catalogue.csv")
file(READ tables/layouts.json BOOKSTORE_TABLE_LAYOUTS)
configure_file(tables/layouts_document.cc.in layouts_document.cc @ONLY)
file(READ "${CMAKE_SOURCE_DIR}/data/catalogue.csv" BOOKSTORE_SAMPLE_TABLE)
configure_file(tables/sample_table.cc.in sample_table.cc @ONLY)
bookstore_library(NAME catalogue_formats
  HDRS onix/elements.h onix/encoding.h onix/onix_source.h onix/product.h onix/splitter.h onix/subject_codes.h onix/supply.h
       tables/cells.h tables/columns.h tables/layouts.h tables/people.h tables/row.h tables/table.h tables/table_source.h
  SRCS onix/elements.cc onix/encoding.cc onix/onix_source.cc onix/product.cc onix/splitter.cc onix/subject_codes.cc onix/supply.cc
       tables/cells.cc tables/columns.cc tables/layouts.cc tables/people.cc tables/row.cc
       tables/row_details.cc tables/table.cc tables/table_source.cc
       "${CMAKE_CURRENT_BINARY_DIR}/layouts_document.cc" "${CMAKE_CURRENT_BINARY_DIR}/sample_table.cc"
  DEPS base catalogue_core ids json markup money spreadsheet
  EXTERNAL absl iconv)
bookstore_test(NAME catalogue_onix_test LABELS fast pure DEPS catalogue_formats
  SRCS onix/onix_source_test.cc onix/product_test.cc onix/supply_test.cc)
bookstore_test(NAME catalogue_tables_test LABELS fast pure DEPS catalogue_formats ids spreadsheet_test_workbook EXTERNAL rapidcheck
  SRCS tables/bookseller_files_test.cc tables/columns_test.cc tables/layouts_test.cc tables/people_test.cc tables/row_test.cc)

bookstore_library(NAME catalogue
  HDRS book_edit.h lists.h search/facet_counts.h search/filter_sql.h import/import.h import/import_batch.h import/samples.h search/keyword_search.h store.h search/vocabulary.h
  SRCS book_edit.cc lists.cc search/facet_counts.cc search/filter_sql.cc import/import.cc import/import_batch.cc import/samples.cc search/keyword_search.cc store.cc search/vocabulary.cc
  DEPS base catalogue_core catalogue_work money postgres)

bookstore_library(NAME catalogue_files
  HDRS files/export.h files/import_file.h
  SRCS files/export.cc files/import_file.cc
  DEPS base catalogue catalogue_core catalogue_formats json postgres)

bookstore_test(NAME catalogue_core_test LABELS fast pure DEPS catalogue_core catalogue_work EXTERNAL rapidcheck
  SRCS search/browse_request_test.cc search/rank_fusion_test.cc isbn_test.cc import/book_row_test.cc import/book_validation_test.cc language_test.cc price_test.cc
       import/text_encoding_test.cc search/text_match_test.cc search/series_match_test.cc search/trade_numbers_test.cc work_test.cc)
bookstore_test(NAME catalogue_test LABELS fast database DEPS catalogue inventory postgres_test_database
  SRCS search/facet_counts_test.cc search/keyword_search_test.cc store_test.cc trade_fields_test.cc)
bookstore_test(NAME catalogue_files_test LABELS fast database
  DEPS catalogue_files ids inventory postgres_test_database EXTERNAL rapidcheck
  SRCS files/import_file_test.cc files/offers_and_export_test.cc)
