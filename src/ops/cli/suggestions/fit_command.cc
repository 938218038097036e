#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "base/status.h"
#include "cli/commands.h"
#include "cli/operators/record_command.h"
#include "cli/suggestions/study_options.h"
#include "json/json.h"
#include "postgres/decode.h"
#include "suggestions/ranking/co_purchase.h"
#include "suggestions/vectors/store.h"
#include "suggestions/weight_store.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

constexpr size_t kShopHistoryPageRows = 2'000;
constexpr size_t kShopHistoryOrdersMax = 5'000'000;

constexpr postgres::Statement kShopHistoryBooks{
    "SELECT b.book_id, b.title, b.authors, b.subjects, "
    " b.work_id, b.subtitle, b.series, b.volume, b.language, e.embedding "
    "FROM catalogue.published_books b "
    "LEFT JOIN suggestions.book_embedding e ON e.book_id = b.book_id AND e.model_revision = $1 "
    "WHERE b.book_id > $2 ORDER BY b.book_id LIMIT $3"};
constexpr postgres::Statement kShopHistoryOrders{
    "SELECT order_id, completed_transaction, coalesce(customer_id, '') AS customer_id, "
    " encode(customer_key, 'hex') AS customer_key, book_ids, "
    " extract(epoch FROM ordered_at)::float8 / 604800 AS week "
    "FROM orders.published_purchases WHERE (completed_transaction, order_id) > ($1, $2) "
    "ORDER BY completed_transaction, order_id LIMIT $3"};

base::Deadline shop_history_deadline(const postgres::Pool& pool) {
  return base::Deadline::after(pool.clock(), 60'000);
}

// Parses pgvector's text format. Returns an empty vector for NULL.
std::vector<float> parse_stored_vector(std::string_view text) {
  std::vector<float> vector;
  for (const absl::string_view part :
       absl::StrSplit(base::absl_view(text), absl::ByAnyChar("[,]"), absl::SkipEmpty())) {
    if (!absl::SimpleAtof(part, &vector.emplace_back())) return {};
  }
  return vector;
}

// Adds the catalogue, with the embeddings that the suggestions service compares.
absl::Status read_shop_books(postgres::Pool& pool, suggestions::HistoryBuilder& builder) {
  // A store without embeddings of its own selects the model that covers the most books.
  suggestions::Store store(pool, "none");
  BOOKSTORE_RETURN_IF_ERROR(store.index_status(shop_history_deadline(pool)).status());
  for (std::string after;;) {
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto rows,
        pool.query(kShopHistoryBooks, {store.neighbours_revision(), after, kShopHistoryPageRows},
                   shop_history_deadline(pool)));
    BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const postgres::Row& row) {
      builder.add_book(suggestions::read_book(row), parse_stored_vector(row.raw("embedding")));
      after = row.text("book_id");
    }));
    if (rows.rows() < kShopHistoryPageRows) return absl::OkStatus();
  }
}

// Adds the completed orders that have not been anonymised. Orders that share a customer id or an
// e-mail address belong to one customer. Returns RESOURCE_EXHAUSTED beyond five million orders.
absl::Status read_shop_orders(postgres::Pool& pool, suggestions::HistoryBuilder& builder) {
  suggestions::BuyerAliases aliases;
  int64_t after_transaction = -1;
  std::string after_order;
  for (size_t orders = 0; orders <= kShopHistoryOrdersMax; orders += kShopHistoryPageRows) {
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto rows,
        pool.query(kShopHistoryOrders, {after_transaction, after_order, kShopHistoryPageRows},
                   shop_history_deadline(pool)));
    BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const postgres::Row& row) {
      after_transaction = row.int64("completed_transaction");
      after_order = row.text("order_id");
      const std::string buyer = suggestions::buyer_of(
          {after_order, row.text("customer_id"), row.text("customer_key"), {}}, aliases);
      builder.add_order(buyer, row.real("week"), row.texts("book_ids"));
    }));
    if (rows.rows() < kShopHistoryPageRows) return absl::OkStatus();
  }
  return absl::ResourceExhaustedError(
      "the shop has more than five million orders; export the recent ones and use --history");
}

struct FitArguments {
  StudyOptions study;
  bool dry_run = false;
};

absl::StatusOr<StudyInput> read_fit_history(const StudyOptions& options, postgres::Pool& pool) {
  suggestions::HistoryBuilder builder;
  if (options.books.empty()) BOOKSTORE_RETURN_IF_ERROR(read_shop_books(pool, builder));
  if (!options.history.empty()) return options.read_files(std::move(builder));
  BOOKSTORE_RETURN_IF_ERROR(read_shop_orders(pool, builder));
  return StudyInput{std::move(builder).build()};
}

const char* fit_outcome_text(const suggestions::Study& study, bool stored) {
  if (stored) return "The fitted weights are the best, and are now in use.";
  if (study.accepted()) return "The fitted weights are the best. Omit --dry-run to use them.";
  return "The current weights stay in use, because the fitted weights are not better than both\n"
         "them and recent popularity.";
}

Outcome fit_weights(Shop& shop, const FitArguments& arguments) {
  BOOKSTORE_ASSIGN_OR_RETURN(postgres::Pool* const pool, shop.pool());
  BOOKSTORE_RETURN_IF_ERROR(arguments.study.check());
  BOOKSTORE_ASSIGN_OR_RETURN(const auto current, suggestions::load_weights(*pool, shop.deadline()));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto input, read_fit_history(arguments.study, *pool));
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto study,
      arguments.study.run(input.history,
                          current ? current->weights : suggestions::default_weights()));
  const bool store = study.accepted() && !arguments.dry_run;
  if (store) {
    const absl::Status status =
        suggestions::store_weights(*pool, study.fitted, "fit", shop.deadline());
    record_command(pool->conninfo(), "weights.fit", "", status.ok());
    if (!status.ok()) return status;
  }
  terminal::Console console(stdout);
  if (shop.as_json) {
    json::Object report = study_json(input, study);
    report["stored"] = store;
    console.line(json::write(report));
  } else {
    print_study(input, study);
    console.line(std::string("\n") + fit_outcome_text(study, store));
  }
  return study.accepted() ? kExitSuccess : kExitCheckFailed;
}

}  // namespace

void add_suggestions_fit(CommandLine& line, CLI::App* parent) {
  auto& arguments = line.make<FitArguments>();
  const auto run = [&](Shop& shop) {
    arguments.study.file.times_required = !arguments.dry_run && !line.has_option("weeks");
    arguments.study.file.most_books_required = true;
    return fit_weights(shop, arguments);
  };
  CLI::App& command =
      *line.add(parent, "fit", "Fit the ranking weights, and use them if they are better",
                kUsesDatabase, run);
  arguments.study.declare(command);
  command.add_flag("--dry-run", arguments.dry_run, "only print the comparison");
  command.footer(
      std::string(
          "Replays the shop's completed orders, or --history. Fits the weights to the validation\n"
          "slice, and stores them only if they beat both the current weights and recent "
          "popularity\n"
          "on the later test slice. Each slice needs 50 returning customers. Without --books, "
          "book\n"
          "ids refer to the shop's catalogue, which must have at least half of them. To store "
          "weights\n"
          "from a file without times, state its period with --weeks.\n\n") +
      suggestions::kHistoryFormats +
      "\n\nThe exit code is 2 if the fitted weights are not better.\n\n"
      "Example:\n"
      "  ./bookstore suggestions fit --history old-shop.csv --dry-run");
}

}  // namespace bookstore::cli
