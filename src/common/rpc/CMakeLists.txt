bookstore_library(NAME rpc
  HDRS breaker_report.h breaker_wire.h call_context.h call_span.h caller.h load_balancer.h clean_up.h client.h connection/channel.h connection/discovery.h connection/listener.h tsan_annotations.h health.h hedged_call.h instance.h poller_watch.h server.h transport.h wire.h
  SRCS breaker_report.cc breaker_wire.cc call_span.cc caller.cc load_balancer.cc clean_up.cc client.cc connection/channel.cc connection/discovery.cc connection/listener.cc health.cc hedged_call.cc instance.cc poller_watch.cc server.cc transport.cc wire.cc
  DEPS base causality checkers contracts failure_policy resilience telemetry
  EXTERNAL grpc protobuf)

bookstore_test(NAME rpc_test DEPS crypto rpc SRCS load_balancer_test.cc clean_up_test.cc connect_test.cc connection/discovery_test.cc hedged_call_test.cc instances_test.cc rpc_test.cc transport_test.cc wire_test.cc)
# A separate binary, because its tests replace getaddrinfo() and lower the descriptor limit.
bookstore_test(NAME rpc_connection_test DEPS rpc SRCS connection/connection_test.cc)
