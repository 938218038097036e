#pragma once

// ThreadSanitizer annotations for gRPC. The gRPC library is not instrumented, so TSan cannot see
// how it passes a call between threads, or to a server in the same process, and would report all
// data of a call as racy. These functions add the missing happens-before edges. They are no-ops in
// other builds.

#if defined(__SANITIZE_THREAD__)
#include <sanitizer/tsan_interface.h>
#endif

namespace bookstore::rpc {

#if defined(__SANITIZE_THREAD__)
// One synchronisation address for all calls. This over-approximates the ordering, so a race between
// two calls is detected only if they overlap. A per-call address could not follow a call into the
// server.
inline char grpc_sync_address;

// Call before a gRPC function that starts or completes an operation.
inline void tsan_release_to_grpc() {
  __tsan_release(&grpc_sync_address);
}
// Call after a gRPC function that waits.
inline void tsan_acquire_from_grpc() {
  __tsan_acquire(&grpc_sync_address);
}
#else
inline void tsan_release_to_grpc() {}
inline void tsan_acquire_from_grpc() {}
#endif

// Declare one at the top of every callback that gRPC invokes.
class [[maybe_unused]] GrpcCallbackScope {
 public:
  GrpcCallbackScope() { tsan_acquire_from_grpc(); }
  ~GrpcCallbackScope() { tsan_release_to_grpc(); }
  GrpcCallbackScope(const GrpcCallbackScope&) = delete;
  GrpcCallbackScope& operator=(const GrpcCallbackScope&) = delete;
};

}  // namespace bookstore::rpc
