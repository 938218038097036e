# Requests and responses as values. No I/O.
bookstore_library(NAME http_core HDRS message.h response.h SRCS message.cc response.cc DEPS base json EXTERNAL absl)

bookstore_library(NAME http_user_agent
  HDRS user_agent.h
  SRCS user_agent.cc
  DEPS base http_core
  EXTERNAL absl curl)

bookstore_library(NAME http
  HDRS accept.h address.h body_limit_override.h client.h compression.h cross_origin.h forwarding_exchange.h net.h pending_exchange.h problem.h public_url.h request_reader.h router.h server.h session.h trusted_proxies.h
  SRCS accept.cc address.cc client.cc compression.cc cross_origin.cc problem.cc public_url.cc request_reader.cc router.cc server.cc session.cc session_stream.cc trusted_proxies.cc
  DEPS base http_core http_user_agent json telemetry
  EXTERNAL absl boost threads zlib)

if(BOOKSTORE_SANITIZE STREQUAL "thread")
  # GCC warns that TSan does not model Asio's fences. The same accesses are also ordered by locks.
  target_compile_options(http PRIVATE -Wno-tsan)
endif()

bookstore_test(NAME http_test LABELS fast pure DEPS http
  SRCS accept_test.cc address_test.cc browsers_test.cc compression_test.cc cross_origin_test.cc message_test.cc problem_test.cc public_url_test.cc request_reader_test.cc router_test.cc server_test.cc session_stream_test.cc trusted_proxies_test.cc user_agent_test.cc)
