#include "api/problems.h"

#include "absl/strings/cord.h"
#include "api/problem_kinds.h"
#include "base/bytes.h"
#include "base/check.h"
#include "base/status.h"
#include "telemetry/trace.h"

namespace bookstore::api {
namespace {

constexpr char kProblemPayload[] = "bookstore/api.Problem";

std::string challenge_for(std::string_view code) {
  if (code == "token_missing") return "Bearer realm=\"bookstore operators\"";
  const std::string realm = "Bearer realm=\"bookstore customers\"";
  return code == "customer_token_invalid" ? realm + ", error=\"invalid_token\"" : realm;
}

}  // namespace

absl::Status problem(std::string_view code, std::string_view detail,
                     const std::vector<http::ProblemError>& errors,
                     base::DurationMs retry_after_ms) {
  const ProblemKind& kind = problem_kind(code);
  base::ByteWriter payload;
  payload.string(code);
  payload.u64(static_cast<uint64_t>(retry_after_ms > 0 ? retry_after_ms : kind.retry_after_ms));
  for (const http::ProblemError& error : errors) {
    payload.string(error.pointer);
    payload.string(error.code);
    payload.string(error.detail);
  }
  // UNKNOWN, so that a test for a store's NOT_FOUND or the like never matches a problem.
  absl::Status status = absl::UnknownError(base::absl_view(detail));
  status.SetPayload(kProblemPayload, absl::Cord(payload.bytes()));
  return status;
}

absl::Status invalid_parameter(std::string_view name, std::string code, std::string detail) {
  return problem("invalid_parameter", "",
                 {{"query:" + std::string(name), std::move(code), std::move(detail)}});
}

std::optional<http::Problem> problem_of(const absl::Status& status) {
  const auto cord = status.GetPayload(kProblemPayload);
  if (!cord) return std::nullopt;
  const std::string bytes(*cord);
  base::ByteReader payload(bytes);
  const ProblemKind& kind = problem_kind(payload.string());
  http::Problem found{.status = kind.status,
                      .code = std::string(kind.code),
                      .title = std::string(kind.title),
                      .detail = base::str(status.message()),
                      .retryable = kind.retryable,
                      .retry_after_ms = static_cast<int64_t>(payload.u64())};
  while (payload.ok() && payload.remaining() > 0)
    found.errors.push_back({payload.string(), payload.string(), payload.string()});
  return found;
}

http::Response error_response(const http::Request& request, const absl::Status& status) {
  std::optional<http::Problem> found = problem_of(status);
  BOOKSTORE_CHECK(found.has_value(), "not a problem: ", base::describe(status));
  found->trace_id = telemetry::trace_id(request.traceparent);
  http::Response response = http::problem_response(*found);
  if (found->status == 401) response.headers.set("WWW-Authenticate", challenge_for(found->code));
  return response;
}

}  // namespace bookstore::api
