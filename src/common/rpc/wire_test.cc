#include "rpc/wire.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "contracts/methods.h"

namespace bookstore::rpc {
namespace {

using contracts::verification::CheckCardRequest;

CheckCardRequest request() {
  CheckCardRequest request;
  request.mutable_order()->set_order_id("ord_1");
  request.set_number("4242424242424242");
  request.set_holder_name("Ada Reader");
  return request;
}

// A received message, split into slices as in a connection's receive buffer.
class Received {
 public:
  Received(std::string bytes, size_t pieces) : bytes_(std::move(bytes)) {
    const size_t step = bytes_.size() / pieces + 1;
    std::vector<grpc::Slice> slices;
    for (size_t at = 0; at < bytes_.size(); at += step) {
      slices.emplace_back(bytes_.data() + at, std::min(step, bytes_.size() - at), [](void*) {});
    }
    buffer_ = grpc::ByteBuffer(slices.data(), slices.size());
  }
  const grpc::ByteBuffer& buffer() const { return buffer_; }
  bool zeroed() const {
    return std::all_of(bytes_.begin(), bytes_.end(), [](char byte) { return byte == 0; });
  }

 private:
  std::string bytes_;
  grpc::ByteBuffer buffer_;
};

TEST(Wire, FromBufferZeroesParsedMessage) {
  for (const size_t pieces : {1, 2}) {
    const Received received(request().SerializeAsString(), pieces);
    CheckCardRequest read;
    ASSERT_TRUE(from_buffer(received.buffer(), &read));
    EXPECT_EQ(read.SerializeAsString(), request().SerializeAsString());
    EXPECT_TRUE(received.zeroed()) << pieces << " pieces";
  }
}

TEST(Wire, FromBufferZeroesMalformedMessage) {
  const Received received(request().SerializeAsString() + "\x0f", 1);
  CheckCardRequest read;
  EXPECT_FALSE(from_buffer(received.buffer(), &read));
  EXPECT_TRUE(received.zeroed());
}

TEST(Wire, MessageRoundTrips) {
  CheckCardRequest read;
  ASSERT_TRUE(from_buffer(to_buffer(request()), &read));
  EXPECT_EQ(read.SerializeAsString(), request().SerializeAsString());
  ASSERT_TRUE(from_buffer(to_buffer(CheckCardRequest()), &read));
  EXPECT_EQ(read.ByteSizeLong(), 0u);
}

}  // namespace
}  // namespace bookstore::rpc
