#pragma once

#include <filesystem>
#include <vector>

#include "fraud_detection/counters.h"
#include "fraud_detection/history.h"
#include "fraud_detection/state/assessment_writer.h"
#include "process/options.h"

namespace bookstore::fraud_detection {

// Returns --ip-countries, or else the files of Debian's tor-geoipdb that are installed.
std::vector<std::filesystem::path> ip_country_files(const process::Options& options);

// Each of these derives the configuration of one part from the service's options.
Counters::Config counters_config(const process::Options& options);
History::Config history_config(const process::Options& options);
AssessmentWriter::Config assessments_config(const process::Options& options);

}  // namespace bookstore::fraud_detection
