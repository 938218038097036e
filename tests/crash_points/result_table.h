#pragma once

#include <map>
#include <string>

#include "cases.h"

// Renders the results of a full run of the crash-points suite, with one row per crash point and one
// column per scenario. The suite writes the table to build/crash-points.md.
namespace bookstore::crash_points {

// Maps a case name to its result, e.g. "completed, 1 capture".
using Results = std::map<std::string, std::string>;

// Returns a Markdown table. "–" marks a scenario that does not reach the point, and "not run" a
// case that is missing from `results`.
std::string render_table(const Results& results);

}  // namespace bookstore::crash_points
