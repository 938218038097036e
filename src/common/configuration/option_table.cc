#include "configuration/option_table.h"

#include <unistd.h>

#include <algorithm>
#include <string_view>

#include "absl/strings/ascii.h"
#include "base/check.h"
#include "configuration/option_types.h"

namespace bookstore::configuration {
namespace {

constexpr Service kServices[] = {
    {kOrchestrator, "orchestrator", "orchestrator", "localhost:8080",
     "Serves the HTTP API for checkout, orders and books."},
    {kVerification, "verification", "transaction_verification", "127.0.0.1:7101",
     "Checks cards and billing addresses before payment."},
    {kFraud, "fraud", "fraud_detection", "127.0.0.1:7102", "Scores the risk of orders."},
    {kSuggestions, "suggestions", "suggestions", "127.0.0.1:7103",
     "Recommends books and maintains their embeddings."},
    {kInventory, "inventory", "inventory", "127.0.0.1:7104",
     "Holds and sells the stock of the bookstore."},
    {kPayment, "payment", "payment", "127.0.0.1:7105", "Tokenises cards and processes payments."},
    {kExecutor, "executor", "order_executor", "127.0.0.1:7201",
     "Executes the orders of the bookstore exactly once."},
};

constexpr unsigned kDatabaseClients = kAllServices & ~kVerification;

// The columns are name, programs, type, default, help and traits. After a change, run
// configuration_test with BOOKSTORE_REWRITE_DOCS=1 to update docs/configuration.md.
constexpr TableOption kOptions[] = {
    // The platform that `up` runs
    {"http", kUp, integer(1, 65'535), "8080", "HTTP port of the first orchestrator"},
    {"listen", kUp, text("ADDRESS", check_host), "localhost",
     "IP address of the HTTP port; 0.0.0.0 or :: for all"},
    {"orchestrators", kUp, integer(1, kOrchestratorsMax), "1",
     "Number of HTTP API instances, on consecutive ports"},
    {"executors", kUp, choice("1|3|5"), "",
     "Size of the executor cluster; 3 tolerates one failure and 5 two (default: its present size, "
     "or 3)"},
    // The checkers' default ports are 10 apart and must stay below the executors'.
    {"checkers", kUp, integer(1, 8), "1",
     "Instances each of transaction verification and fraud detection; 2 tolerates one failure"},
    {"database", kUp, text("URL"), "",
     "External PostgreSQL (libpq URL), or 'private' for the embedded server (default); list a "
     "primary and its synchronous standby to tolerate the loss of either",
     kSecret},
    {"model", kUp, kFolder, "",
     "Folder of a sentence-transformers (BERT) model (default: the supplied model)"},
    {"multilingual", kUp, kFlag, "false",
     "Also understand searches in languages other than English, with a second model; downloads 485 "
     "MB"},
    {"failure-policy", kUp, kFile, "",
     "File with deadlines, breaker settings and fallbacks; reloaded when it changes (default: "
     "data/failure_policy.json)"},
    {"tls", kUp, kFlag, "false",
     "Use mutual TLS between the services, with certificates in the state folder"},
    {"trusted-proxy", kUp, list("NETWORK", check_networks), "none",
     "Reverse proxies on other machines whose X-Forwarded-For is trusted, such as 10.1.0.0/16"},
    {"trust-loopback", kUp, kFlag, "true",
     "Trust X-Forwarded-For from this machine, where a reverse proxy usually runs"},

    // Continuous backup
    {"backup-repository", kUp, text("DIR|s3://BUCKET/PATH", check_repository), "",
     "Folder on another disk, or S3 bucket, for the continuous backup of the database, keys and "
     "settings"},
    {"backup-passphrase-file", kUp, kFile, "",
     "File whose first line is the repository's passphrase (default: the generated "
     "backup.passphrase)"},
    {"backup-s3-endpoint", kUp, text("URL", check_s3_endpoint), "",
     "S3 server, as https://HOST[:PORT] (default: Amazon's for the region)"},
    {"backup-s3-region", kUp, text("NAME", check_s3_region), "us-east-1", "Region of the bucket"},
    {"backup-s3-key-file", kUp, kFile, "",
     "File with two lines: the access key ID and the secret key"},
    {"backup-s3-ca-file", kUp, kFile, "",
     "PEM file with the S3 server's certificate authority (default: the system's)"},
    {"backup-interval", kUp, duration(10'000, 604'800'000), "24h", "Time between base backups"},
    {"backup-keep", kUp, integer(2, 1'000), "7",
     "Number of base backups that are kept, with their WAL"},
    {"backup-wal-limit-mib", kUp, integer(64, 1'048'576), "1024",
     "WAL that may wait for an unreachable repository, in MiB; more is dropped"},

    // The options that process::Process reads
    {"config", kAllServices, kFile, "", "Configuration file (TOML or INI)",
     kSetByUp | kNotInherited},
    {"listen", kAllServices, kAddress, "", "Listen address; port 0 selects a free port",
     kSetByUp | kNotInherited},
    {"metrics-listen", kAllServices, kAddress, "",
     "Address of /metrics, /healthz, /readyz and /readyz/local (default: --listen with its port + "
     "1000; for the orchestrator, on 127.0.0.1)",
     kSetByUp | kNotInherited},
    {"reuse-port", kAllServices, kFlag, "false",
     "Bind HTTP ports with SO_REUSEPORT, as required for ports that `up` has reserved", kSetByUp},
    {"shutdown-delay", kAllServices, duration(0, 600'000), "0s",
     "Time to keep serving after SIGTERM while /readyz/local fails"},
    {"log-level", kAllServices, choice("debug|info|warning|error"), "info",
     "Minimum level of log lines on stderr"},
    {"tls-ca", kAllServices, kFile, "", "Trusted CA certificates (PEM)", kSetByUp},
    {"tls-certificate", kAllServices, kFile, "",
     "Certificate of this process (PEM); enables and requires mutual TLS", kSetByUp},
    {"tls-key", kAllServices, kFile, "", "Private key (default: read from --tls-certificate)"},
    {"plaintext", kAllServices, kFlag, "false",
     "Allow unencrypted, unauthenticated traffic between hosts, including card data (insecure)"},
    {"sockets", kAllServices, kFolder, "",
     "Folder of Unix sockets that replace the gRPC addresses 127.0.0.1:PORT when TLS is off",
     kSetByUp},
    {"failure-policy", kAllServices, kFile, "",
     "Failure policy file; reloaded when it changes (default: the built-in policy)", kSetByUp},
    {"failure-policy-copy", kAllServices, kFile, "",
     "Copy of the last valid policy; used at startup if --failure-policy is invalid", kSetByUp},

    // The database and other services
    {"database", kDatabaseClients & ~kExecutor, text("URL"), "", "PostgreSQL URL",
     kRequired | kSecret | kSetByUp},
    {"database", kExecutor, text("URL"), "", "PostgreSQL URL; required, except with --benchmark",
     kSecret | kSetByUp},
    {"database-password-file", kDatabaseClients, kFile, "",
     "File containing the password, if --database has none; read for each connection", kSetByUp},
    {"database-connections", kDatabaseClients, integer(0, 1'000), "0",
     "Maximum pooled database connections; 0 derives it from the server's limit"},
    {"threads", kInventory | kSuggestions, integer(1, 64), "4",
     "Worker threads, each with one database connection"},
    {"verification", kOrchestrator, kPeers, "", "Instances of transaction verification",
     kRequired | kSetByUp},
    {"fraud", kOrchestrator, kPeers, "", "Instances of fraud detection", kRequired | kSetByUp},
    {"suggestions", kOrchestrator, kPeers, "", "Instances of suggestions", kRequired | kSetByUp},
    {"inventory", kExecutor, kPeers, "", "Instances of inventory", kRequired | kSetByUp},
    {"payment", kOrchestrator | kExecutor, kPeers, "", "Instances of payment",
     kRequired | kSetByUp},
    {"executor", kOrchestrator, kPeers, "",
     "Members of the executor cluster, or dns:///NAME:PORT to resolve them", kRequired | kSetByUp},

    // Orchestrator
    {"key-file", kOrchestrator, kFile, "",
     "File containing the platform key, unless BOOKSTORE_PLATFORM_KEY is set",
     kRequired | kSetByUp},
    {"admin-token-file", kOrchestrator, kFile, "",
     "File containing the admin token (64 hex digits); enables /admin", kSetByUp},
    {"pages", kOrchestrator, kFolder, "",
     "Folder of built web pages, including routes.json (default: the installed pages)", kSetByUp},
    {"logs", kOrchestrator, kFolder, "",
     "Folder of the platform's logs, shown in the operator console", kSetByUp},
    {"fault-server", kOrchestrator, text("SECRET@127.0.0.1:PORT"), "",
     "Fault injection server of `up --fault-injection`", kSecret | kSetByUp},
    {"clock-host", kOrchestrator, text("NAME"), "orchestrator-1",
     "Name in vector clocks, unique per instance; a long name is replaced with a hash",
     kSetByUp | kNotInherited},
    {"shop-name", kUp | kOrchestrator, text("NAME"), "Bookstore",
     "Name of the shop in its pages and link previews"},
    {"public-url", kUp | kOrchestrator, text("URL", check_public_url), "",
     "Address of the shop for browsers and search engines, such as https://example.com/shop "
     "(default: the root of the requested host)"},
    {"shop-settings", kUp | kOrchestrator, kFile, "",
     "File with the seller, delivery prices and tax rates, beside the legal pages; reloaded when "
     "they change (default: the example)",
     kNotInherited},
    {"external-backup", kUp | kOrchestrator, kFlag, "false",
     "Declare that the database and the keys are backed up by other means; ends the warning in "
     "live mode"},
    {"allow-origin", kUp | kOrchestrator, list("ORIGIN", check_origins), "none",
     "Other origins whose pages may call the API (CORS), such as https://shop.example; * allows "
     "all",
     kNotInherited},
    {"trusted-proxies", kOrchestrator, list("NETWORK", check_networks), "127.0.0.0/8,::1",
     "Comma-separated networks whose X-Forwarded-For header is trusted, or none", kSetByUp},
    {"database-threads", kOrchestrator, integer(1, 64), "8",
     "Database threads for orders and operators, each with one connection"},
    {"catalogue-threads", kOrchestrator, integer(1, 64), "6",
     "Database threads for browsing and search, each with one connection"},
    {"queue", kOrchestrator, integer(16, 100'000), "1024",
     "Maximum queued tasks for each group of database threads; more get 503"},
    {"checkouts", kOrchestrator, integer(1, 4'096), "256",
     "Maximum running or queued checkouts; more get 503"},
    {"request-time", kOrchestrator, duration(500, 30'000), "8s", "Timeout of a checkout"},
    {"unconfirmed-cards-max", kOrchestrator, integer(1, 10'000), "15",
     "Cards per client address and hour that may reach the payment provider without a completed "
     "order"},

    // Request limits. The defaults suffice for a class of 30 pupils behind one address.
    {"connections", kOrchestrator, integer(1, 100'000), "1024",
     "Maximum HTTP connections, of which an eighth is reserved for operators, probes and pages"},
    {"streams", kOrchestrator, integer(0, 100'000), "0",
     "Maximum event streams and long polls; 0 selects half of --connections"},
    {"order-streams", kOrchestrator, integer(0, 100'000), "16",
     "Maximum event streams and long polls of one order; 0 disables the limit"},
    {"client-limits", kOrchestrator, choice("on|off"), "on",
     "Whether the limits per client address apply"},
    {"client-streams", kOrchestrator, integer(0, 100'000), "64",
     "Maximum event streams and long polls of one client; 0 disables the limit"},
    {"client-connections", kOrchestrator, integer(0, 100'000), "256",
     "Maximum connections of a peer that is not a trusted proxy; 0 disables the limit"},
    {"client-concurrency", kOrchestrator, integer(0, 100'000), "4",
     "Maximum running requests of one kind per client; 0 disables the limit"},
    {"checkout-rate", kOrchestrator, kRate, "60",
     "Checkouts per client and minute; 0 disables the limit"},
    {"checkout-burst", kOrchestrator, kBurst, "60", "Burst size of --checkout-rate"},
    {"search-rate", kOrchestrator, kRate, "1800",
     "Searches, book lists and recommendations per client and minute; 0 disables the limit"},
    {"search-burst", kOrchestrator, kBurst, "900", "Burst size of --search-rate"},
    {"browse-rate", kOrchestrator, kRate, "12000",
     "Requests for a book or a cover per client and minute; 0 disables the limit"},
    {"browse-burst", kOrchestrator, kBurst, "3000", "Burst size of --browse-rate"},
    {"order-rate", kOrchestrator, kRate, "1200",
     "Requests for orders per client and minute; 0 disables the limit"},
    {"order-burst", kOrchestrator, kBurst, "300", "Burst size of --order-rate"},
    {"key-lookup-rate", kOrchestrator, kRate, "300",
     "Lookups of an idempotency key per client and minute; 0 disables the limit"},
    {"key-lookup-burst", kOrchestrator, kBurst, "120", "Burst size of --key-lookup-rate"},
    {"order-link-rate", kOrchestrator, kRate, "2",
     "Requests for an order link by e-mail per client and minute; 0 disables the limit"},
    {"order-link-burst", kOrchestrator, kBurst, "30", "Burst size of --order-link-rate"},
    {"static-rate", kOrchestrator, kRate, "6000",
     "Requests for static files and pages per client and minute; 0 disables the limit"},
    {"static-burst", kOrchestrator, kBurst, "3000", "Burst size of --static-rate"},
    {"request-time-rate", kOrchestrator, kRate, "15000",
     "Milliseconds of processing per client, kind of request and minute; 0 disables the limit"},
    {"request-time-burst", kOrchestrator, kBurst, "60000", "Burst size of --request-time-rate"},
    {"failed-auth-rate", kOrchestrator, kRate, "10",
     "Requests with an invalid credential per client and minute; 0 disables the limit"},
    {"failed-auth-burst", kOrchestrator, kBurst, "30", "Burst size of --failed-auth-rate"},

    // Retention. A longer period that was set before takes precedence over a default.
    {"retain-rejected-orders", kOrchestrator, kRetention, "7d",
     "Time until an order that was rejected at checkout is deleted"},
    {"retain-unsold-keys", kOrchestrator, kRetention, "24h",
     "Time until the idempotency key of a rejected or failed order is deleted"},
    {"retain-histories", kOrchestrator, kRetention, "30d",
     "Time until the event history of a finished order is deleted"},
    {"retain-changes", kOrchestrator, kRetention, "30d",
     "Time until a change is deleted from the change feed"},
    {"retain-messages", kOrchestrator, kRetention, "30d",
     "Time until an e-mail or webhook delivery that is not pending is deleted"},
    {"retain-personal-data", kOrchestrator, kRetention, "730d",
     "Time until a finished order is anonymised"},
    {"retention-interval", kOrchestrator, duration(100, 3'600'000), "1m",
     "Interval at which the retention periods are applied"},
    {"retention-confirm-date", kOrchestrator, text("YYYY-MM-DD", check_date), "",
     "Today's date in UTC; resumes retention after a gap of over 7 days"},

    // E-mail
    {"smtp-url", kUp | kOrchestrator, text("URL", check_smtp_url), "",
     "Mail server, as smtp://HOST:587 (STARTTLS) or smtps://HOST:465; without it, e-mails are kept "
     "for the operator console",
     kNotInherited},
    {"smtp-user", kUp | kOrchestrator, text("NAME"), "", "User name at the mail server",
     kSecret | kNotInherited},
    {"smtp-password-file", kUp | kOrchestrator, kFile, "",
     "File whose first line is the password of --smtp-user; read at the start",
     kNotInherited | kPrivateCopy},
    {"smtp-ca-file", kUp | kOrchestrator, kFile, "",
     "PEM file with the mail server's certificate authority (default: the system's)",
     kNotInherited | kPrivateCopy},
    {"mail-from", kUp | kOrchestrator, text("ADDRESS"), "",
     "Sender of e-mails (default: the seller's address)"},
    {"templates", kUp | kOrchestrator, kFolder, "",
     "Folder with templates that replace the built-in e-mails and printed documents"},

    // Payment. `up` passes the options that start with "stripe-" only if the provider is Stripe.
    {"payment-provider", kUp | kOrchestrator | kPayment, choice("sandbox|stripe"), "sandbox",
     "Provider of card payments; the sandbox charges no card", kNotInherited},
    {"payment-timeout-seconds", kUp | kOrchestrator, integer(1, 3'600), "1800",
     "Time within which an order's card must be authorised, including 3-D Secure"},
    {"stripe-publishable-key", kUp | kOrchestrator, text("KEY", check_publishable_key), "",
     "Stripe's publishable key; `pk_live_` takes real money, and `pk_test_` does not",
     kNotInherited},
    {"stripe-webhook-secret-file", kUp | kOrchestrator, kFile, "",
     "File with the signing secrets of /v1/webhooks/stripe, one per line; read at the start",
     kNotInherited | kPrivateCopy},
    {"stripe-secret-key-file", kUp | kPayment, kFile, "",
     "File with Stripe's secret key or a restricted key; read at the start",
     kNotInherited | kPrivateCopy},
    {"stripe-shop-id", kUp | kPayment, text("NAME", check_shop_id), "bookstore",
     "Marks this shop's payments; must differ between shops that share a Stripe account",
     kNotInherited},
    {"stripe-requests-per-second", kUp | kPayment, integer(0, 10'000), "0",
     "Limit of one process's calls to Stripe; 0 selects 20 in test mode and 80 in live mode",
     kNotInherited},
    {"stripe-api-url", kUp | kPayment, text("URL", check_stripe_url), "https://api.stripe.com",
     "URL of Stripe's API or of a test double; https, except on loopback", kNotInherited},
    {"sandbox-database", kPayment, text("URL"), "",
     "PostgreSQL URL of the sandbox provider (default: --database)", kSecret},
    {"sandbox-latency", kPayment, duration(0, 10'000), "0s",
     "Delay of each payment call to the sandbox provider, for measurements"},
    // Exceeds the threads that an unresponsive provider can block, and leaves room for a burst of
    // tokenisation calls.
    {"threads", kPayment, integer(1, 64), "32", "Worker threads"},
    {"provider-threads", kPayment, integer(1, 64), "32",
     "Maximum concurrent authorisations, and as many captures"},

    // Order executor
    {"data", kExecutor, kFolder, "", "Directory of the Raft log and snapshots",
     kRequired | kSetByUp},
    {"member", kExecutor, integer(1, 1'000'000), "1", "ID of this member in the cluster",
     kSetByUp | kNotInherited},
    {"members", kExecutor, text("ID=HOST:PORT[,…]"), "",
     "Known addresses of cluster members; the same on all members", kSetByUp | kNotInherited},
    {"bootstrap-expect", kExecutor, integer(0, 7), "0",
     "Members that must respond before a new shop's cluster is bootstrapped (0: all in --members)",
     kSetByUp},
    {"join", kExecutor, kFlag, "false",
     "Never bootstrap a new shop's cluster; only join an existing one"},
    {"benchmark", kExecutor, kFlag, "false",
     "Run the Raft cluster alone, without a database, and bootstrap all of --members"},
    {"cluster", kExecutor, text("NAME"), "bookstore",
     "Name of the cluster; must be the same on all members", kSetByUp},
    {"address", kExecutor, kAddress, "",
     "Address advertised to the other members (default: --listen)", kNotInherited},
    {"queue-capacity", kExecutor, integer(0, 1'000'000), "0",
     "Maximum waiting orders (0: keep the cluster's setting, initially 100000)"},
    {"executing", kExecutor, integer(0, 1'024), "0",
     "Maximum executing orders (0: keep the cluster's setting, initially 64)"},
    {"election-timeout", kExecutor, duration(300, 10'000), "300ms",
     "Shortest time without a heartbeat after which a member starts an election; use the same "
     "value on all members"},
    {"snapshot-every", kExecutor, integer(100, 10'000'000), "10000",
     "Log entries between snapshots"},
    // A test keeps the maximum equal to order_executor::kFormat.
    {"hold-format", kExecutor, integer(0, 2), "0",
     "Highest format that the cluster may upgrade to, so that a rollback stays possible (0: the "
     "newest supported format)"},
    {"disk-reserve", kExecutor, integer(0, 1'000'000), "64",
     "MiB of free disk space below which new orders are rejected, so that accepted ones can be "
     "finished"},

    // Checkers
    {"clock-host", kCheckers, text("NAME"), "",
     "Name in vector clocks, unique per instance (default: verification, fraud or suggestions)",
     kSetByUp | kNotInherited},
    {"orders-max", kCheckers, integer(1, 10'000'000), "100000", "Maximum orders awaiting clean-up"},
    {"tombstone-seconds", kCheckers, integer(1, 86'400), "900",
     "How long calls for a cleaned-up order are rejected"},

    // Fraud detection
    {"key-file", kFraud, kFile, "", "File containing the fraud key; reloaded when it changes",
     kRequired | kSetByUp},
    {"fraud-rules", kFraud, kFile, "",
     "Rules file; reloaded when it changes (default: the built-in data/fraud_rules.json)"},
    {"fraud-shadow-rules", kFraud, kFile, "",
     "Second rules file, evaluated unless a shadow model exists; does not affect verdicts"},
    {"ip-countries", kFraud, text("FILE[,…]"), "",
     "IP geolocation files (default: those of the tor-geoipdb package, if it is installed)"},
    {"shared-counters", kFraud, kFlag, "false",
     "Share velocity counters with other instances through the database", kSetByUp},
    {"subjects-max", kFraud, integer(100, 10'000'000), "50000",
     "Maximum cards, e-mails, addresses, networks and recipients tracked, per kind"},
    {"intents-max", kFraud, integer(100, 100'000'000), "200000",
     "Maximum purchase intents kept to deduplicate retries"},

    // Suggestions
    {"model", kSuggestions, kFolder, "",
     "Folder of the embedding model (default: the installed model; required without one)",
     kSetByUp},
    {"own-model", kSuggestions, kFlag, "false",
     "Accept any BERT sentence-transformers model, not only the pinned one", kSetByUp},
    {"model-revision", kSuggestions, text("TEXT"), "", "Required revision of the model"},
    {"precision", kUp | kSuggestions, choice("fp32|int8"), "fp32",
     "Inference precision; int8 is faster (with AVX-512) and almost as accurate", kNotInherited},
    {"previous-model", kUp | kSuggestions, kFolder, "",
     "Model that serves queries until --model has embedded every book"},
    {"multilingual-model", kSuggestions, kFolder, "",
     "Folder of paraphrase-multilingual-MiniLM-L12-v2, for searches in other languages", kSetByUp},
    {"accept-pgvector", kSuggestions, text("VERSION"), "",
     "Minimum pgvector version (default: 0.8.6)"},
};

const Service& service_of(Programs program) {
  const Service* const found = std::ranges::find(kServices, program, &Service::program);
  BOOKSTORE_CHECK(found != std::end(kServices), "not a single service");
  return *found;
}

}  // namespace

std::span<const TableOption> option_table() {
  return kOptions;
}

std::span<const Service> services() {
  return kServices;
}

const TableOption* find_option(Programs program, std::string_view name) {
  for (const TableOption& option : kOptions)
    if (option.belongs_to(program) && option.name == name) return &option;
  return nullptr;
}

const Service* find_service(std::string_view role) {
  const Service* const found = std::ranges::find(kServices, role, &Service::role);
  return found == std::end(kServices) ? nullptr : found;
}

process::Options options_of(Programs program) {
  std::vector<process::Option> declarations;
  for (const TableOption& option : kOptions) {
    if (!option.belongs_to(program)) continue;
    declarations.push_back({option.name, option.type, option.default_value, option.help,
                            option.has(kRequired), option.has(kSecret)});
  }
  process::Options options(std::move(declarations));
  if (program != kUp) options.declaration("listen").default_value = service_of(program).listen;
  return options;
}

process::Program program_of(Programs service) {
  return {.name = service_of(service).binary,
          .description = service_of(service).description,
          .options = options_of(service),
          .unknown_variables = unknown_variables(environ),
          .public_http = service == kOrchestrator};
}

namespace {

constexpr std::string_view kVariablePrefix = "BOOKSTORE_";

// The variables that are not in the option table, without the prefix.
constexpr std::string_view kOtherVariables[] = {
    // Services and `up`
    "CPU_ISA", "PLATFORM_KEY", "POSTGRES_BIN", "ROOT",
    // Commands for a remote shop
    "ALLOW_PLAIN_HTTP", "CA_FILE", "CERTIFICATES", "TOKEN_FILE", "URL",
    // The Debian package
    "BACKUP_REPOSITORY",
    // Compose files
    "IMAGE", "POSTGRES_IMAGE", "PUBLISH", "SETTINGS_FOLDER", "STRIPE_FOLDER",
    // The toolchain
    "MUSTACHE_SOURCE", "PGVECTOR_SOURCE", "TOOLCHAIN", "TOOLCHAIN_DIR",
    // Build and tests
    "CRASH_FOLDER", "CRASH_ONLY", "FUZZ_SECONDS", "GOLDEN", "HISTORIES", "INSTALL", "LINT_BASE",
    "MODEL_DIR", "OUTAGE_ORDERS", "RAFT_CONFORMANCE", "RANKING_DATA", "REVISION", "REWRITE_DOCS",
    "REWRITE_SCENARIOS", "SEED", "SEQUENCES", "SLICE", "SOAK_MINUTES", "TEST_CLUSTER",
    "TEST_DATABASE", "WERROR"};

// For each Service NAME in its namespace, a pod gets NAME_SERVICE_HOST, NAME_SERVICE_PORT*,
// NAME_PORT_8080_TCP* and NAME_PORT. The value of the last is a URL, which distinguishes it from a
// mistake such as BOOKSTORE_SMTP_PORT=587.
bool is_service_link(std::string_view name, std::string_view value) {
  constexpr std::string_view kPort = "_PORT_";
  if (name.ends_with("_SERVICE_HOST") || name.find("_SERVICE_PORT") != name.npos) return true;
  const size_t port = name.rfind(kPort);
  const std::string_view number = port == name.npos ? "" : name.substr(port + kPort.size());
  if (!number.empty() && absl::ascii_isdigit(number.front())) return true;
  return name.ends_with("_PORT") && value.find("://") != value.npos;
}

bool is_known_variable(std::string_view name) {
  const auto is_its_option = [name](const TableOption& option) {
    return option.belongs_to(kAllServices) && process::variable_name(option.name) == name;
  };
  return std::ranges::any_of(option_table(), is_its_option) ||
         std::ranges::count(kOtherVariables, name.substr(kVariablePrefix.size())) > 0;
}

}  // namespace

std::vector<std::string> unknown_variables(const char* const* environment) {
  std::vector<std::string> names;
  for (; *environment != nullptr; ++environment) {
    const std::string_view entry = *environment, name = entry.substr(0, entry.find('='));
    if (name.starts_with(kVariablePrefix) && !is_known_variable(name) &&
        !is_service_link(name, entry.substr(name.size())))
      names.emplace_back(name);
  }
  return names;
}

}  // namespace bookstore::configuration
