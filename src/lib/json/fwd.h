#pragma once

#include <boost/json/fwd.hpp>

// Forward declarations of the JSON types, for headers that do not need json/json.h.
namespace bookstore::json {

using Value = boost::json::value;
using Array = boost::json::array;
using Object = boost::json::object;

}  // namespace bookstore::json
