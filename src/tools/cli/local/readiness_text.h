#pragma once

#include <string>
#include <vector>

#include "base/clock.h"
#include "json/fwd.h"
#include "platform/state/endpoints.h"

namespace bookstore::cli {

inline constexpr char kIfItHangs[] =
    "one that hangs is not started again: './bookstore status' has its pid, and after kill -9 it "
    "comes back";

// Why the orchestrators of a platform turn orders away now, or what they take them without, one
// sentence for each reason, by what their /readyz says. Empty: they lack nothing. The executors may
// be as well as can be meanwhile.
std::vector<std::string> turned_away(const platform::Endpoints& endpoints,
                                     const base::Clock& clock);

// The same of one orchestrator that has answered.
std::vector<std::string> turned_away(const std::string& orchestrator, const json::Value& readyz);

}  // namespace bookstore::cli
