# Offline fitting and evaluation: data files, numerical optimisation and charts.
bookstore_library(NAME learning PROFILE cpu_bound
  HDRS chart.h data_file.h list_metrics.h minimise.h
  SRCS chart.cc data_file.cc list_metrics.cc minimise.cc
  DEPS base
  EXTERNAL absl lbfgs zlib)

bookstore_test(NAME learning_test LABELS fast pure DEPS learning EXTERNAL rapidcheck
  SRCS chart_test.cc data_file_test.cc list_metrics_test.cc minimise_test.cc)
