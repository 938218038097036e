#include "base/random.h"

#include <sys/random.h>

#include "base/check.h"

namespace bookstore::base {

uint64_t SystemRandom::next() {
  uint64_t value = 0;
  const ssize_t bytes_read = getrandom(&value, sizeof value, 0);
  BOOKSTORE_CHECK(bytes_read == sizeof value, "getrandom returned ", bytes_read, " bytes");
  return value;
}

}  // namespace bookstore::base
