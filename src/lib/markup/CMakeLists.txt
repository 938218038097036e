# XML, HTML and Markdown from untrusted files.
bookstore_library(NAME markup
  HDRS html_text.h markdown.h xml.h
  SRCS html_text.cc markdown.cc xml.cc
  DEPS base
  EXTERNAL absl cmark expat gumbo)

bookstore_test(NAME markup_test LABELS fast pure DEPS markup SRCS html_text_test.cc markdown_test.cc xml_test.cc)
