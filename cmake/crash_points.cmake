# Crash points (docs/adr/0010-crash-points.md) deliberately kill a process in the middle of an
# order, so only test builds may enable them. This file also runs standalone: cmake -D... -P
# cmake/crash_points.cmake
option(BOOKSTORE_CRASH_POINTS "Enable the crash points selected through BOOKSTORE_CRASH_FOLDER (tests only)" OFF)
if(BOOKSTORE_CRASH_POINTS AND NOT CMAKE_BUILD_TYPE STREQUAL "Debug")
  message(FATAL_ERROR "BOOKSTORE_CRASH_POINTS is for tests: a ${CMAKE_BUILD_TYPE} build must not be "
                      "able to crash in the middle of an order. Use the preset dev, asan or tsan.")
endif()
