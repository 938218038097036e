#pragma once

#include <cstdio>
#include <cstdlib>

// Asserts a property in a fuzz target. Aborts on failure, which makes libFuzzer save the input.
#define FUZZ_EXPECT(condition)                                                       \
  do {                                                                               \
    if (!(condition)) {                                                              \
      std::fprintf(stderr, "%s:%d: violated: %s\n", __FILE__, __LINE__, #condition); \
      std::abort();                                                                  \
    }                                                                                \
  } while (false)
