#pragma once

#include <cstdio>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "terminal/text.h"

namespace bookstore::terminal {

// Writes lines, tables and progress bars for command-line tools. Uses colours and redraws progress
// only if the stream is a terminal; NO_COLOR disables colours. Does not own the stream. Not
// thread-safe.
class Console {
 public:
  explicit Console(FILE* out);

  bool terminal() const { return terminal_; }
  bool coloured() const { return coloured_; }
  void line(std::string_view text);
  void table(const std::vector<std::string>& header, const std::vector<std::vector<Cell>>& rows);
  // Redraws the progress line on a terminal. Other streams get only the final state (done >=
  // total).
  void progress(const base::Progress& progress);
  // Erases an unfinished progress line. Call it before other code writes to the stream.
  void end_progress();

 private:
  FILE* const out_;
  const bool terminal_;
  const bool coloured_;
  bool progress_shown_ = false;
};

// Prints "bookstore: <message>" to stderr and returns the exit code 1.
int fail(const absl::Status& status);
int fail(std::string_view message);

}  // namespace bookstore::terminal
