// This is the only translation unit that compiles the Boost.JSON implementation.
#include "json/json.h"

#include <boost/json/src.hpp>
#include <cstring>

namespace bookstore::json {

void wipe(std::string& text) {
  // Zero the whole capacity, because the buffer may have held a longer string earlier.
  text.resize(text.capacity());
  explicit_bzero(text.data(), text.size());
  text.clear();
}

}  // namespace bookstore::json
