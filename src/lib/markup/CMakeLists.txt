# XML and HTML from untrusted files.
bookstore_library(NAME markup LAYER 1
  HDRS html_text.h xml.h
  SRCS html_text.cc xml.cc
  DEPS base
  EXTERNAL absl expat gumbo)

bookstore_test(NAME markup_test LABELS fast pure DEPS markup SRCS html_text_test.cc xml_test.cc)
