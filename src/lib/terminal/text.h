#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/progress.h"

namespace bookstore::terminal {

// Pure functions that format text for terminal output; used by Console and the command-line tools.
// ANSI colour codes are emitted only if `coloured` is true.
enum class Colour { kPlain, kBold, kDim, kGreen, kYellow, kRed, kCyan };
std::string colourise(Colour colour, std::string_view text, bool coloured);

struct Cell {
  std::string text;
  Colour colour = Colour::kPlain;
};

// Formats a table. Each column is as wide as its widest cell, in Unicode code points, and two
// spaces separate columns. Cells beyond the header's columns are dropped. Every line ends with a
// newline and has no trailing spaces.
std::string format_table(const std::vector<std::string>& header,
                         const std::vector<std::vector<Cell>>& rows, bool coloured);

// Formats a size in decimal units: "1.2 MB", "312 kB".
std::string format_bytes(uint64_t bytes);
// Formats a duration: "850 ms", "12 s", "3 min 20 s", "2 h 5 min".
std::string format_duration(base::DurationMs duration_ms);

// Formats a progress bar, without a newline:
// "catalogue  [########------------] 40 %  120/300  850/s  0.2 s left".
std::string format_progress(const base::Progress& progress);

}  // namespace bookstore::terminal
