#pragma once

#include <boost/pfr/tuple_size.hpp>
#include <cstddef>

namespace bookstore::base {

// The number of data members of an aggregate, for a static_assert that a list has all of them.
template <class Aggregate>
inline constexpr size_t kMemberCount = boost::pfr::tuple_size_v<Aggregate>;

}  // namespace bookstore::base
