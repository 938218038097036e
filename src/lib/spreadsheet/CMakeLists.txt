# Reads .xlsx workbooks.
bookstore_library(NAME spreadsheet
  HDRS cell_text.h xlsx.h
  SRCS cell_text.cc xlsx.cc
  DEPS base markup
  EXTERNAL absl zip)

bookstore_library(NAME spreadsheet_test_workbook
  HDRS test_workbook.h
  SRCS test_workbook.cc
  DEPS base
  EXTERNAL zip)

bookstore_test(NAME spreadsheet_test LABELS fast pure DEPS spreadsheet spreadsheet_test_workbook
  SRCS xlsx_test.cc)
