#include "process/transport_options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <optional>

#include "base/status.h"
#include "configuration/option_table.h"
#include "contracts/callers.h"
#include "crypto/certificate.h"
#include "process/command_line.h"
#include "rpc/transport.h"
#include "tests/fakes/telemetry/captured_log.h"

namespace bookstore::process {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class TransportOptionsTest : public ::testing::Test {
 protected:
  TransportOptionsTest() { std::filesystem::create_directories(folder_); }
  ~TransportOptionsTest() override {
    rpc::Transport::use(
        std::make_shared<rpc::Transport>(rpc::Transport::Plaintext::kOnThisMachine));
    std::filesystem::remove_all(folder_);
  }

  // Simulates a process start with these options. Returns the error message, or "" on success.
  std::string start(std::vector<const char*> arguments, const std::string& listen) {
    Program program = configuration::program_of(configuration::kExecutor);
    for (const char* name : {"data", "inventory", "payment"})
      program.options.declaration(name).required = false;
    arguments.insert(arguments.begin(), {"order_executor", "--listen", listen.c_str()});
    EXPECT_EQ(parse_command_line(program, static_cast<int>(arguments.size()), arguments.data()),
              std::nullopt);
    return base::str(transport_.emplace().apply(program, clock_).message());
  }
  std::string write(const std::string& name, const std::string& text) const {
    const auto path = folder_ / name;
    std::ofstream(path) << text;
    std::filesystem::permissions(path, std::filesystem::perms(0600));
    return path.string();
  }
  std::string issue(const std::string& dns_name, int days) const {
    const auto issued = crypto::issue(authority_, dns_name, days).value();
    return write(dns_name, std::string(issued.key.reveal()) + issued.certificate);
  }

  std::optional<TransportOptions> transport_;  // Of the last start().
  const base::SystemClock clock_;
  const std::filesystem::path folder_ =
      std::filesystem::temp_directory_path() / ("transport_options." + std::to_string(getpid()));
  const crypto::Identity authority_ = crypto::make_authority("Test shop", 100).value();
};

TEST_F(TransportOptionsTest, LoopbackTcpLogsWarningButSocketsDoNot) {
  const telemetry::CapturedLog log;
  EXPECT_EQ(start({"--sockets", "/run/shop"}, "127.0.0.1:7201"), "");
  EXPECT_THAT(log.lines_of("loopback_unprotected"), IsEmpty());
  EXPECT_EQ(start({}, "127.0.0.1:7201"), "");
  EXPECT_THAT(log.lines_of("loopback_unprotected"), SizeIs(1));
}

TEST_F(TransportOptionsTest, NonLoopbackAddressRequiresTls) {
  EXPECT_EQ(start({"--payment", "127.0.0.1:7105"}, "127.0.0.1:7201"), "");
  EXPECT_THAT(start({}, "0.0.0.0:7201"),
              AllOf(HasSubstr("--listen: 0.0.0.0:7201"), HasSubstr("--tls-certificate"),
                    HasSubstr("--plaintext")));
  EXPECT_THAT(start({"--payment", "127.0.0.1:7105,10.0.0.7:7105"}, "127.0.0.1:7201"),
              HasSubstr("--payment: 10.0.0.7:7105"));
  const std::string authorities = write("ca.pem", authority_.certificate);
  const std::string executor = issue(contracts::certificate_name("executor"), 90);
  EXPECT_EQ(start({"--tls-ca", authorities.c_str(), "--tls-certificate", executor.c_str()},
                  "0.0.0.0:7201"),
            "");
  EXPECT_TRUE(rpc::Transport::of_process()->encrypted());
}

TEST_F(TransportOptionsTest, PlaintextLogsWarningAtStart) {
  const telemetry::CapturedLog log;
  EXPECT_EQ(start({}, "127.0.0.1:7201"), "");
  EXPECT_THAT(log.lines_of("plaintext_enabled"), IsEmpty());
  EXPECT_EQ(start({"--plaintext"}, "0.0.0.0:7201"), "");
  EXPECT_THAT(log.lines_of("plaintext_enabled"), SizeIs(1));
}

TEST_F(TransportOptionsTest, RejectsInvalidTlsConfiguration) {
  const std::string authorities = write("ca.pem", authority_.certificate);
  const std::string nameless = issue("shop.example.org", 90);
  EXPECT_THAT(start({"--tls-ca", authorities.c_str()}, "127.0.0.1:1"),
              HasSubstr("specified together"));
  EXPECT_THAT(start({"--tls-ca", authorities.c_str(), "--plaintext"}, "127.0.0.1:1"),
              HasSubstr("mutually exclusive"));
  EXPECT_THAT(start({"--tls-ca", authorities.c_str(), "--tls-certificate", nameless.c_str()},
                    "127.0.0.1:1"),
              HasSubstr("names no role"));
}

TEST_F(TransportOptionsTest, WarnsAboutExpiringCertificate) {
  const telemetry::CapturedLog log;
  const std::string authorities = write("ca.pem", authority_.certificate);
  const std::string soon = issue(contracts::certificate_name("fraud"), 3);
  EXPECT_EQ(
      start({"--tls-ca", authorities.c_str(), "--tls-certificate", soon.c_str()}, "127.0.0.1:1"),
      "");
  EXPECT_THAT(log.lines_of("certificate_expiring"), ElementsAre(HasSubstr("renew it")));
}

TEST_F(TransportOptionsTest, MonitoringReportsEarliestExpiryOfCertificateAndAuthorities) {
  const std::string authorities = write("ca.pem", authority_.certificate);
  const std::string name = contracts::certificate_name("fraud");
  const std::string own = issue(name, 90);
  ASSERT_EQ(start({"--tls-ca", authorities.c_str(), "--tls-certificate", own.c_str()}, "[::1]:1"),
            "");
  Readiness readiness;
  telemetry::Registry metrics;
  transport_->add_monitoring(readiness, metrics, clock_);
  const auto days_left = [&] {
    const std::string text = metrics.render();
    const double at_seconds = std::stod(text.substr(text.rfind("_timestamp_seconds ") + 19));
    return (at_seconds - static_cast<double>(clock_.wall_ms()) / 1'000) / 86'400;
  };
  const auto reported = [&] { return readiness.report().checks.at(0).issue; };
  EXPECT_NEAR(days_left(), 90, 0.1);
  EXPECT_TRUE(reported().empty());

  issue(name, 10);
  EXPECT_NEAR(days_left(), 10, 0.1);
  EXPECT_EQ(reported().code, "certificate_expiring");
  EXPECT_TRUE(readiness.report().ready);

  write("ca.pem", authority_.certificate + crypto::make_authority("Old", 2)->certificate);
  EXPECT_NEAR(days_left(), 2, 0.1);
  EXPECT_THAT(reported().reason, HasSubstr("ca.pem is valid until"));

  std::filesystem::remove(own);
  EXPECT_NEAR(days_left(), 2, 0.1);
  EXPECT_EQ(reported().code, "certificate_unreadable");
}

}  // namespace
}  // namespace bookstore::process
