#include "catalogue/routes/storefront.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "catalogue/store.h"
#include "orchestrator/gateway/base_path.h"
#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

// Serves the pages of a shop at https://example.com/shop.
class StorefrontTest : public ApiTest {
 protected:
  void SetUp() override {
    ApiTest::SetUp();
    if (!IsSkipped()) start({"Quill & Co", {"https://example.com", "/shop"}});
  }
  void start(const catalogue_routes::Site& site, const char* database = nullptr) {
    if (database != nullptr) platform_.emplace(database, clock_);
    auto pages = std::make_shared<catalogue_routes::WebPages>();
    pages->headers = {{"Content-Security-Policy", "script-src 'self'"}};
    for (const char* pattern : {"/", "/books/{id}", "/cart", "/legal/{id}"})
      pages->templates[pattern] =
          "<html lang={{language}}>{{head}}{{logo_or_name}}<main>{{content}}</main>";
    pages->templates["/console"] = "{{name}} console at {{base}}";
    pages->messages = {{"en", {{"static.in_stock", "In stock"}}},
                       {"de", {{"static.in_stock", "Auf Lager"}}}};
    const catalogue_routes::Storefront storefront{
        .site = site, .settings = platform_->settings, .payment_provider = provider_};
    api::Routes routes = platform_->routes;
    add_page_routes(routes, storefront, pages);
    LimitOptions limits;
    limits.rates[static_cast<size_t>(api::Limit::kBrowse)] = {.per_minute = 1, .burst = 1};
    http::Router& router = platform_->router = {};
    Gateway(router, platform_->backends.gateway_config(), limits, platform_->metrics).serve(routes);
    add_error_pages(router, storefront, pages);
    add_base_path(router, site.url.base_path);
  }
  std::optional<http::Response> unknown(const char* path, const char* accept = "text/html") {
    return platform_->router.not_found_response(
        {.method = "GET", .path = path, .query = {{"a", "b c"}}, .headers = {{"Accept", accept}}});
  }
  // Returns every text between `before` and the next `after`.
  static std::vector<std::string> between(const std::string& text, const std::string& before,
                                          const std::string& after) {
    std::vector<std::string> found;
    for (size_t at = text.find(before); at != std::string::npos; at = text.find(before, at)) {
      at += before.size();
      found.push_back(text.substr(at, text.find(after, at) - at));
    }
    return found;
  }
  static json::Value structured_data(const http::Response& page) {
    return json::parse(between(page.body, "ld+json\">", "</script>").at(0)).value();
  }

  selling::PaymentProvider provider_ = selling::PaymentProvider::kSandbox;
};

TEST_F(StorefrontTest, BookPageDescribesTheBookAndItsOffer) {
  catalogue::Book used = book("tides", "Tides", "Ana Reis", 12'050);
  used.price.currency = "KWD";
  used.condition = catalogue::Condition::kGood;
  used.contributors = {{"Jo Marsh", catalogue::Role::kTranslator}};
  put({used});
  const http::Response page = get("/books/tides?utm_source=mail");
  EXPECT_EQ(page.status, 200);
  for (const char* part :
       {"<title>Tides · Quill &amp; Co</title>", "property=\"og:title\" content=\"Tides\"",
        "name=\"description\" content=\"Ana Reis · Sand.\"", "KWD 12.050 · In stock",
        "rel=\"canonical\" href=\"https://example.com/shop/books/tides\"",
        "href=\"/shop/?author=Ana%20Reis\""})
    EXPECT_THAT(page.body, HasSubstr(part));
  EXPECT_THAT(page.body, Not(HasSubstr("noindex")));
  const json::Value data = structured_data(page);
  EXPECT_EQ(data.at("translator").at(0).at("name"), "Jo Marsh");
  EXPECT_EQ(data.at("offers").at("price"), "12.050");
  EXPECT_EQ(data.at("offers").at("itemCondition"), "https://schema.org/UsedCondition");
  EXPECT_EQ(data.at("offers").at("availability"), "https://schema.org/InStock");
  EXPECT_THAT(get("/books/tides", {{"Accept-Language", "fr, de-AT;q=0.8, en;q=0.5"}}).body,
              HasSubstr("Auf Lager"));

  const http::Response cached =
      get("/books/tides", {{"If-None-Match", std::string(page.headers.get("ETag"))}});
  EXPECT_EQ(cached.status, 304);
  EXPECT_EQ(cached.headers.get("Content-Security-Policy"), "script-src 'self'");
}

TEST_F(StorefrontTest, WithStripeShopPagesAllowItsSourcesAndTheConsoleDoesNot) {
  provider_ = selling::PaymentProvider::kStripeTest;
  start({"Bookstore"});
  EXPECT_EQ(get("/cart").headers.get("Content-Security-Policy"),
            "script-src https://js.stripe.com https://*.js.stripe.com 'self'; "
            "connect-src https://api.stripe.com; "
            "frame-src https://js.stripe.com https://*.js.stripe.com https://hooks.stripe.com");
  EXPECT_EQ(get("/console").headers.get("Content-Security-Policy"), "script-src 'self'");
  EXPECT_EQ(unknown("/console/x")->headers.get("Content-Security-Policy"), "script-src 'self'");
}

TEST_F(StorefrontTest, MarkupInABookIsEscapedAndLongDescriptionIsCutBetweenCharacters) {
  const std::string hostile = "\"><x></script><!--{{name}}";
  catalogue::Book odd = book("odd", hostile, hostile);
  odd.subtitle = odd.publisher = odd.series = odd.condition_note = hostile;
  odd.subjects = {hostile};
  odd.description = hostile;
  for (int i = 0; i < 300; ++i) odd.description += "本";
  put({odd});
  for (const std::string& target :
       {std::string("/books/odd"), std::string("/"), "/?series=" + http::percent_encode(hostile)}) {
    const std::string body = get(target).body;
    EXPECT_THAT(body, HasSubstr("&lt;!--{{name}}")) << target;
    EXPECT_THAT(body, Not(::testing::AnyOf(HasSubstr("<x"), HasSubstr("<!--")))) << target;
  }
  const http::Response page = get("/books/odd");
  EXPECT_EQ(structured_data(page).at("name").as_string(), hostile);
  EXPECT_THAT(page.body, HasSubstr("本…\""));
}

TEST_F(StorefrontTest, ListsLeadToEveryBookAndSearchesAreNotIndexed) {
  std::vector<catalogue::Book> books;
  books.reserve(30);
  for (int i = 0; i < 30; ++i) books.push_back(book("b" + std::to_string(i), "Poems", "Li Na"));
  put(books);
  const std::string first = get("/?fbclid=1").body;
  EXPECT_THAT(first, HasSubstr("rel=\"canonical\" href=\"https://example.com/shop/\""));
  const std::string second =
      get("/?cursor=" + between(first, "href=\"/shop/?cursor=", "\"").at(0)).body;
  const auto links = between(first + second, "href=\"/shop/books/", "\"");
  EXPECT_EQ(std::set(links.begin(), links.end()).size(), 31u);
  const std::string by_author = get("/?author=Frank+Herbert").body;
  EXPECT_THAT(by_author, HasSubstr("<title>Frank Herbert · "));
  EXPECT_THAT(between(by_author, "href=\"/shop/books/", "\""), ::testing::ElementsAre("dune"));
  for (const char* target : {"/cart", "/?q=Unknownname", "/?author=Unknownname", "/?in_stock=true",
                             "/?author=Li+Na&subject=science+fiction", "/?cursor=%00"}) {
    const http::Response page = get(target);
    EXPECT_EQ(page.status, 200) << target;
    EXPECT_THAT(page.body, HasSubstr("noindex")) << target;
    EXPECT_THAT(page.body, Not(HasSubstr("Unknownname"))) << target;
  }
}

TEST_F(StorefrontTest, UnknownPageIs404AndTrailingSlashRedirects) {
  for (const char* target : {"/books/none", "/books/%00", "/?cursor=none"}) {
    EXPECT_EQ(get(target).status, 404) << target;
    EXPECT_THAT(get(target).body, HasSubstr("<main>")) << target;
  }
  EXPECT_EQ(unknown("/books/dune/", "*/*")->status, 301);
  EXPECT_EQ(unknown("/cart//")->headers.get("Location"), "/shop/cart?a=b%20c");
  EXPECT_EQ(unknown("//other.example/")->status, 404);
  EXPECT_EQ(unknown("/console/oders")->body, "Quill &amp; Co console at /shop");
  EXPECT_FALSE(unknown("/bokks/dune", "*/*").has_value());
  EXPECT_FALSE(unknown("/v1/books/").has_value());
}

TEST_F(StorefrontTest, PagesLoadWithoutDatabaseAndBeyondTheRateLimit) {
  start({"Bookstore"}, kNoDatabase);
  const auto from_client = [&] {
    return serve(platform_->router,
                 {.method = "GET", .path = "/books/dune", .remote_address = "198.51.100.7"})
        ->response();
  };
  for (const int status : {503, 429}) {
    const http::Response page = from_client();
    EXPECT_EQ(page.status, status);
    EXPECT_TRUE(page.headers.has("Retry-After"));
    EXPECT_THAT(page.body, HasSubstr("<main>"));
  }
  const http::Response home = get("/");
  EXPECT_EQ(home.status, 200);
  EXPECT_THAT(home.body, Not(HasSubstr("noindex")));
  EXPECT_EQ(get("/sitemap.xml").status, 503);
}

TEST_F(StorefrontTest, HostHeaderIsUsedOnlyWithoutPublicUrlAndNeverShared) {
  const http::Headers host = {{"Host", "other.example:81"}};
  EXPECT_THAT(get("/robots.txt", host).body,
              HasSubstr("Sitemap: https://example.com/shop/sitemap.xml\n"));
  start({"Bookstore"});
  for (const char* target : {"/", "/books/dune", "/robots.txt", "/sitemap.xml"}) {
    const http::Response response = get(target, host);
    EXPECT_THAT(response.body, HasSubstr("http://other.example:81/")) << target;
    EXPECT_THAT(std::string(response.headers.get("Cache-Control")), HasSubstr("private")) << target;
    EXPECT_THAT(get(target, {{"Host", "x\"><evil"}}).body, Not(HasSubstr("evil"))) << target;
  }
}

TEST_F(StorefrontTest, SitemapsListEveryBookOnceAndSkipEmptyBlocks) {
  put({book("a", "A", "Li Na"), book("b", "B", "Li Na"), book("c", "C", "Li Na")});
  const int64_t size = catalogue::kRevisionsPerBlock;
  for (const auto& [id, revision] : {std::pair("dune", size - 1), std::pair("a", size),
                                     std::pair("b", 2 * size - 1), std::pair("c", 900 * size)})
    sql("UPDATE catalogue.book SET revision = " + std::to_string(revision) + " WHERE book_id = '" +
        id + "'");
  const std::string start = "<loc>https://example.com/shop";
  const auto sitemaps = between(get("/sitemap.xml").body, start, "</loc>");
  EXPECT_EQ(sitemaps.size(), 4u);
  std::string all;
  for (const std::string& sitemap : sitemaps) all += get(sitemap).body;
  EXPECT_THAT(between(all, start, "</loc>"),
              ::testing::ElementsAre("/", "/books/dune", "/books/a", "/books/b", "/books/c"));
  for (const std::string page : {"7", "-1", "9223372036854775807", "x"})
    EXPECT_EQ(get("/sitemap.xml?page=" + page).status, 404) << page;
}

TEST_F(StorefrontTest, LegalPagesFollowTheSettingsAndLanguageAndAreLinkedBelowTheBasePath) {
  EXPECT_EQ(get("/legal/terms").status, 404);
  selling::Settings settings = free_delivery_settings();
  settings.seller.name = "<Quill>";
  settings.zones[0].countries = {"FR", "AT"};
  settings.legal_pages = {{"terms", {{"et", "<p>Tere</p>"}, {"de", "<p>Hallo</p>"}}},
                          {"imprint", {{"et", "<p>Kontakt</p>"}}}};
  platform_->settings.use(settings);
  const std::string page = get("/legal/terms").body;
  for (const char* part : {"lang=\"et\"><p>Tere", "&lt;Quill&gt;", "mailto:shop@test.example",
                           "href=\"/shop/legal/imprint\"", "/shop/legal/terms?language=de"})
    EXPECT_THAT(page, HasSubstr(part));
  EXPECT_THAT(get("/legal/terms", {{"Accept-Language", "de"}}).body, HasSubstr("Hallo"));
  EXPECT_THAT(get("/legal/terms?language=et", {{"Accept-Language", "de"}}).body, HasSubstr("Tere"));
  EXPECT_EQ(get("/legal/privacy").status, 404);
  EXPECT_THAT(between(get("/sitemap.xml?page=home").body, "example.com/shop", "</loc>"),
              ::testing::ElementsAre("/", "/legal/imprint", "/legal/terms"));
  const json::Value shop = json::parse(get("/v1/shop").body).value();
  EXPECT_EQ(json::write(shop.at("countries")), R"(["AT","FR"])");
  // This route has the fixture's own site. The suite `stripe` checks it with a base path.
  EXPECT_EQ(shop.at("legal_pages").at(1).at("url"), "/legal/terms");
  EXPECT_EQ(json::write(shop.at("payment")), R"({"provider":"sandbox"})");
}

TEST_F(StorefrontTest, PagesShowTheLogoColourAndIntroduction) {
  EXPECT_EQ(get("/logo").status, 404);
  EXPECT_THAT(get("/").body, Not(::testing::AnyOf(HasSubstr("<style"), HasSubstr("<img"))));
  selling::Settings settings = free_delivery_settings();
  settings.appearance = {
      selling::Logo{"image/svg+xml", "<svg/>"}, 0x005c4a, {{"de", "Hallo"}, {"en", "<Hello>"}}};
  platform_->settings.use(settings);
  const http::Response page = get("/");
  for (const char* part : {"src=\"/shop/logo\"", "&lt;Hello&gt;</p>",
                           "<style>:root{--brand:#005c4a;--on-brand:#fff}</style>"})
    EXPECT_THAT(page.body, HasSubstr(part));
  EXPECT_THAT(std::string(page.headers.get("Content-Security-Policy")),
              HasSubstr("style-src 'sha256-jB4QT6+aXt+JRLWCHM57JfWCtz7qhsh3Ym5AUmrof8I='"));
  const http::Response logo = get("/logo");
  EXPECT_EQ(logo.body, "<svg/>");
  EXPECT_THAT(std::string(logo.headers.get("Content-Security-Policy")), HasSubstr("sandbox"));
  const json::Value shop = json::parse(get("/v1/shop").body).value();
  EXPECT_EQ(shop.at("logo_url"), "/logo");
  EXPECT_EQ(shop.at("colour"), "#005c4a");
  EXPECT_EQ(shop.at("introduction").at("de"), "Hallo");
}

TEST(BookHtml, StatesThePagesAndWhyTheBookCannotBeBought) {
  const catalogue_routes::Messages messages = {
      {"book.pages", "Pages"},
      {"static.on_sale_from", "From"},
      {"supplier_availability.out_of_print", "Out of print"}};
  const selling::Appearance appearance;
  const catalogue_routes::PageSettings settings{{}, "en", messages, appearance};
  catalogue::Book book;
  book.price = {"EUR", 100};
  book.page_count = 320;
  book.availability = catalogue::Availability::kOutOfPrint;
  for (const char* part : {"Pages 320", "Out of print"})
    EXPECT_THAT(book_html(settings, book, 0).content_html, HasSubstr(part));
  book.on_sale_date = "2099-03-01";
  EXPECT_THAT(book_html(settings, book, 0).content_html, HasSubstr("From 2099-03-01"));
}

TEST(ColourStyle, TextHasTheColourWithMoreContrast) {
  for (const uint32_t dark : {0x000000u, 0x0000ffu, 0x757575u})
    EXPECT_THAT(catalogue_routes::colour_style(dark), HasSubstr("--on-brand:#fff"));
  for (const uint32_t light : {0x767676u, 0xff0000u, 0x00a000u, 0xffffffu})
    EXPECT_THAT(catalogue_routes::colour_style(light), HasSubstr("--on-brand:#000"));
}

TEST_F(StorefrontTest, ApiReturnsPathsBelowTheBasePath) {
  put({book("odd", R"("self":"/v1/x)", "Li Na")});
  const http::Response list = get("/v1/books?limit=1");
  EXPECT_TRUE(list.headers.get("Link").starts_with("</shop/v1/books?"));
  const json::Value odd = json::parse(get("/v1/books/odd").body).value();
  EXPECT_EQ(odd.at("links").at("similar"), "/shop/v1/books/odd/similar");
  EXPECT_EQ(odd.at("title"), R"("self":"/v1/x)");
  const http::Response order = checkout(cart());
  const std::string path = "/shop/v1/orders/" + id_of(order);
  EXPECT_EQ(order.headers.get("Location"), path);
  EXPECT_THAT(order.body, HasSubstr("\"self\":\"" + path));
  const http::Response session =
      send("POST", "/admin/v1/session", {{"Authorization", operator_bearer()}});
  EXPECT_THAT(std::string(session.headers.get("Set-Cookie")), HasSubstr("; Path=/shop/admin;"));
}

}  // namespace
}  // namespace bookstore::orchestrator
