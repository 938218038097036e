# What is a book, what is asked of the catalogue and how answers are ranked (pure); books, prices and
# the search by words in PostgreSQL.
bookstore_library(NAME catalogue_core LAYER 1
  HDRS book.h book_fields.h book_table.h browse_request.h csv.h filters.h fusion.h isbn.h known_book.h language.h number_words.h price.h printable.h search_cursor.h spelling.h text_encoding.h text_match.h
  SRCS book_fields.cc book_table.cc browse_request.cc csv.cc fusion.cc isbn.cc known_book.cc language.cc number_words.cc price.cc printable.cc search_cursor.cc spelling.cc text_encoding.cc text_match.cc
  DEPS base)

bookstore_library(NAME catalogue LAYER 3
  HDRS filter_counts.h filter_sql.h import.h keyword_search.h store.h vocabulary.h
  SRCS filter_counts.cc filter_sql.cc import.cc keyword_search.cc store.cc vocabulary.cc
  DEPS base catalogue_core postgres)

bookstore_test(NAME catalogue_core_test LABELS fast pure DEPS catalogue_core EXTERNAL rapidcheck
  SRCS book_table_test.cc bookseller_files_test.cc csv_test.cc browse_request_test.cc fusion_test.cc isbn_test.cc known_book_test.cc language_test.cc number_words_test.cc price_test.cc search_cursor_test.cc
       text_encoding_test.cc text_match_test.cc spelling_test.cc)
bookstore_test(NAME catalogue_test LABELS fast database DEPS catalogue inventory postgres_test_database
  SRCS filter_counts_test.cc import_test.cc keyword_search_test.cc store_test.cc)
