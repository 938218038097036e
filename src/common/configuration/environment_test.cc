#include "configuration/environment.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "base/file.h"

namespace bookstore::configuration {
namespace {

std::vector<std::string> unknown(std::vector<const char*> environment) {
  environment.push_back(nullptr);
  return unknown_variables(environment.data());
}

TEST(UnknownVariables, AreNamedWithoutTheirValues) {
  EXPECT_THAT(unknown({"PATH=/bin", "BOOKSTORE_DATABSE=password=x", "BOOKSTORE_DATABASE=x",
                       "BOOKSTORE_SMTP_PORT=587", "BOOKSTORE_EXECUTORS=5", "BOOKSTORE_PORT_"}),
              ::testing::ElementsAre("BOOKSTORE_DATABSE", "BOOKSTORE_SMTP_PORT",
                                     "BOOKSTORE_EXECUTORS", "BOOKSTORE_PORT_"));
}

TEST(UnknownVariables, ExcludeKubernetesServiceLinks) {
  EXPECT_THAT(unknown({"BOOKSTORE_SERVICE_HOST=10.0.0.1", "BOOKSTORE_FRAUD_SERVICE_PORT=7102",
                       "BOOKSTORE_FRAUD_SERVICE_PORT_GRPC=7102", "BOOKSTORE_PORT=tcp://10.0.0.1:80",
                       "BOOKSTORE_EXECUTOR_1_PORT_7201_TCP=tcp://10.0.0.2:7201",
                       "BOOKSTORE_PORT_80_TCP_PORT=80", "BOOKSTORE_PORT_80_TCP_ADDR=10.0.0.1"}),
              ::testing::IsEmpty());
}

// Returns the variables that C++, Python, shell or Compose text reads.
std::vector<std::string> variables_read_by(const std::string& source) {
  std::vector<std::string> names;
  for (const std::string reader : {"getenv(\"", "environ.get(\"", "${"}) {
    for (size_t at = 0; (at = source.find(reader + "BOOKSTORE_", at)) != source.npos;) {
      at += reader.size();
      names.push_back(
          source.substr(at, source.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ_", at) - at));
    }
  }
  return names;
}

TEST(UnknownVariables, ExcludeThoseThatTheProjectReads) {
  const std::filesystem::path root = BOOKSTORE_SOURCE_DIR;
  size_t count = 0;
  for (const char* folder : {"apps", "bench", "deploy", "src", "tests", "tools"}) {
    for (const auto& entry : std::filesystem::recursive_directory_iterator(root / folder)) {
      const std::string extension = entry.path().extension();
      if (!::testing::Value(extension, ::testing::AnyOf(".cc", ".h", ".py", ".sh", ".yaml")))
        continue;
      for (const std::string& name :
           variables_read_by(base::read_file(entry.path()).value_or(""))) {
        ++count;
        EXPECT_THAT(unknown({name.c_str()}), ::testing::IsEmpty())
            << "read by " << entry.path() << "; add it to kOtherVariables";
      }
    }
  }
  EXPECT_GT(count, 30u);
}

}  // namespace
}  // namespace bookstore::configuration
