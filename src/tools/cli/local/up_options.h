#pragma once

#include "platform/platform.h"

namespace CLI {
class App;
}

namespace bookstore::cli {

// Adds the platform options of `up` to `command`. `options` must outlive the command.
void add_up_options(CLI::App& command, platform::PlatformOptions& options);

}  // namespace bookstore::cli
