#pragma once

// gRPC's library is not built with ThreadSanitizer: how it passes a call from one thread to the
// next, or to a server in the same process (tests), is hidden from it, and all that a call touches
// would look like a race. These say it: what a thread wrote before it gave to gRPC is read after
// another took from it. In other builds they are nothing.

#if defined(__SANITIZE_THREAD__)
#include <sanitizer/tsan_interface.h>
#endif

namespace bookstore::rpc {

#if defined(__SANITIZE_THREAD__)
// One for all calls: more is taken for ordered than is, so a race between two calls is only seen
// when they overlap. A mark for each call could not follow it into the server.
inline char grpc_hand_off;

// Before a call of gRPC that starts or answers something.
inline void give_to_grpc() {
  __tsan_release(&grpc_hand_off);
}
// After one that waits.
inline void take_from_grpc() {
  __tsan_acquire(&grpc_hand_off);
}
#else
inline void give_to_grpc() {}
inline void take_from_grpc() {}
#endif

// First in everything that gRPC calls.
class [[maybe_unused]] CalledByGrpc {
 public:
  CalledByGrpc() { take_from_grpc(); }
  ~CalledByGrpc() { give_to_grpc(); }
  CalledByGrpc(const CalledByGrpc&) = delete;
  CalledByGrpc& operator=(const CalledByGrpc&) = delete;
};

}  // namespace bookstore::rpc
