#include "orchestrator/static_files.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "tests/fakes/orchestrator/platform.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orchestrator {
namespace {

using ::testing::HasSubstr;

class StaticFilesTest : public ::testing::Test {
 protected:
  StaticFilesTest() {
    folder_ = std::filesystem::temp_directory_path() / ("pages-" + std::to_string(getpid()));
    std::filesystem::create_directories(folder_);
  }
  ~StaticFilesTest() override { std::filesystem::remove_all(folder_); }

  void write(const std::string& name, const std::string& bytes) {
    std::ofstream(folder_ / name, std::ios::binary) << bytes;
  }
  void write_routes(const std::string& routes) {
    write("routes.json", R"({"headers":{"Referrer-Policy":"same-origin"},)"
                         R"("messages":{"de":{"static.more":"Mehr"}},"routes":[)" +
                             routes + "]}");
  }
  // Writes a site with one page, one script and one font.
  void build() {
    write("order.html", "<!doctype html>");
    write("app-3f9a.js", script_);
    write("serif.woff2", std::string(5'000, 'w'));
    write_routes(
        R"({"path":"/orders/{id}","file":"order.html","content_type":"text/html; charset=utf-8","cache_control":"no-cache"},)"
        R"({"path":"/app-3f9a.js","file":"app-3f9a.js","content_type":"text/javascript","cache_control":"public, immutable"},)"
        R"({"path":"/serif.woff2","file":"serif.woff2","content_type":"font/woff2","cache_control":"public, immutable"})");
  }
  absl::StatusOr<catalogue_routes::WebPages> load() {
    api::Routes routes;
    auto pages = add_static_files(routes, folder_);
    Gateway(router_, platform_.backends.gateway_config(), {}, metrics_).serve(routes);
    return pages;
  }
  http::Response get(const std::string& path, http::Headers headers = {}) {
    return serve(router_, {.method = "GET", .path = path, .headers = std::move(headers)})
        ->response();
  }

  std::filesystem::path folder_;
  const std::string script_ = "export const shelf = [" + std::string(20'000, ' ') + "];";
  base::SystemClock clock_;
  Platform platform_{kNoDatabase, clock_};
  telemetry::Registry metrics_;
  http::Router router_;
};

TEST_F(StaticFilesTest, PagesAreReturnedWithMessagesAndSameOriginPolicy) {
  build();
  const auto pages = load();
  ASSERT_OK(pages);
  EXPECT_EQ(pages->templates.at("/orders/{id}"), "<!doctype html>");
  EXPECT_EQ(pages->messages.at("de").at("static.more"), "Mehr");
  EXPECT_TRUE(pages->messages.contains(catalogue_routes::kDefaultPageLanguage));
  EXPECT_EQ(pages->headers.get("Referrer-Policy"), "same-origin");
  const std::string policy(pages->headers.get("Content-Security-Policy"));
  EXPECT_THAT(policy, HasSubstr("default-src 'none'; script-src 'self';"));
  EXPECT_THAT(policy, HasSubstr("frame-ancestors 'none'"));

  const std::string etag(get("/app-3f9a.js").headers.get("ETag"));
  const http::Response again = get("/app-3f9a.js", {{"If-None-Match", etag}});
  EXPECT_EQ(again.status, 304);
  EXPECT_EQ(again.body, "");
  EXPECT_EQ(again.headers.get("Content-Security-Policy"), policy)
      << "a 304 must repeat the policy, because browsers update the cached headers";
}

TEST_F(StaticFilesTest, ScriptIsGzippedOnRequestAndImmutable) {
  build();
  ASSERT_OK(load());
  const http::Response gzipped = get("/app-3f9a.js", {{"Accept-Encoding", "br, gzip"}});
  EXPECT_EQ(gzipped.headers.get("Content-Encoding"), "gzip");
  EXPECT_LT(gzipped.body.size(), 200u);
  EXPECT_EQ(gzipped.headers.get("Cache-Control"), "public, immutable");
  EXPECT_EQ(get("/app-3f9a.js").body, script_);
  EXPECT_FALSE(get("/serif.woff2", {{"Accept-Encoding", "gzip"}}).headers.has("Content-Encoding"));
}

TEST_F(StaticFilesTest, ServesBrotliFileOnlyToClientsThatAcceptIt) {
  build();
  write("app-3f9a.js.br", "compressed");
  ASSERT_OK(load());
  const http::Response brotli = get("/app-3f9a.js", {{"Accept-Encoding", "gzip, br"}});
  const http::Response gzipped = get("/app-3f9a.js", {{"Accept-Encoding", "gzip, br;q=0"}});
  EXPECT_EQ(brotli.body, "compressed");
  EXPECT_EQ(brotli.headers.get("Content-Encoding"), "br");
  EXPECT_EQ(gzipped.headers.get("Content-Encoding"), "gzip");
  EXPECT_NE(brotli.headers.get("ETag"), gzipped.headers.get("ETag"));
}

TEST_F(StaticFilesTest, ServesOnlyListedFiles) {
  build();
  write("secret.txt", "s");
  ASSERT_OK(load());
  for (const char* path : {"/secret.txt", "/routes.json", "/../routes.json", "/order.html"})
    EXPECT_EQ(router_.match("GET", path).kind, http::Router::Match::Kind::kNotFound) << path;
}

TEST_F(StaticFilesTest, RejectsInvalidRoutesFile) {
  const auto error_for = [&](const std::string& routes) {
    write_routes(routes);
    api::Routes added = platform_.routes;
    return std::string(add_static_files(added, folder_).status().message());
  };
  const auto route = [](const std::string& path, const std::string& file,
                        const std::string& cache_control = "no-cache") {
    return R"({"path":")" + path + R"(","file":")" + file +
           R"(","content_type":"text/html","cache_control":")" + cache_control + "\"}";
  };
  write("a.html", "a");
  EXPECT_EQ(error_for(route("/", "a.html")), "");
  EXPECT_THAT(error_for(route("/v1/books", "a.html")),
              HasSubstr("/v1/books is already registered"));
  EXPECT_THAT(error_for(route("/", "a.html") + "," + route("/", "a.html")),
              HasSubstr("/ is already registered"));
  for (const char* outside : {"../a.html", "/etc/passwd", "a/../../b", ".hidden", "", "a/"})
    EXPECT_THAT(error_for(route("/", outside)), HasSubstr("invalid file name")) << outside;
  EXPECT_THAT(error_for(route("/", "gone.html")), HasSubstr("gone.html"));
  EXPECT_THAT(error_for(route("/admin/x", "a.html")), HasSubstr("reserved for the admin API"));
  EXPECT_THAT(error_for(route("/", "a.html", "")), HasSubstr("/ has no cache_control"));
  EXPECT_THAT(error_for(route("/", "a.html", "a\\r\\nSet-Cookie: b")), HasSubstr("cache_control"));
  EXPECT_THAT(error_for("1"), HasSubstr("a route is not an object"));
  api::Routes added;
  write("routes.json", R"({"headers":{"X\r":"y"},"routes":[]})");
  EXPECT_THAT(std::string(add_static_files(added, folder_).status().message()),
              HasSubstr("a header has an invalid name"));
  write("routes.json", "{");
  EXPECT_FALSE(add_static_files(added, folder_).ok());
  EXPECT_FALSE(add_static_files(added, folder_ / "none").ok());
}

}  // namespace
}  // namespace bookstore::orchestrator
