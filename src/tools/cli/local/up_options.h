#pragma once

#include "platform/platform.h"

namespace CLI {
class App;
}

namespace bookstore::cli {

// What the platform itself is told by `up`; `options` outlives the command.
void add_up_options(CLI::App& command, platform::PlatformOptions& options);

}  // namespace bookstore::cli
