#pragma once

#include <string_view>

#include "resilience/failure_policy.h"

namespace bookstore::rpc {

// What a method is for, which says how calls of it are guarded. CHECKs that a service of ours is
// known: a new one says it before anybody can call it.
resilience::Work work_of(std::string_view service, std::string_view method);

}  // namespace bookstore::rpc
