#include "outbox/mime.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "absl/strings/escaping.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "base/bytes.h"
#include "base/text/utf8.h"

namespace bookstore::outbox {
namespace {

using testing::HasSubstr;

const Mail kPlainMail = {"Test Books", "shop@shop.example", "ada@example.org",
                         "Your order", "Hello\n",           "<p>Hello</p>\n"};
const Message kConfirmation = {.id = 1, .order_id = {"ord_1"}, .kind = "confirmation"};

std::string between(const std::string& text, const std::string& start, const std::string& end) {
  const size_t first = text.find(start) + start.size();
  return text.substr(first, text.find(end, first) - first);
}

std::string decode_quoted_printable(const std::string& encoded) {
  const std::string text = absl::StrReplaceAll(encoded, {{"=\r\n", ""}, {"\r\n", "\n"}});
  std::string decoded;
  for (size_t at = 0; at < text.size(); at += text[at] == '=' ? 3 : 1)
    decoded += text[at] == '=' ? base::from_hex(text.substr(at + 1, 2)) : text.substr(at, 1);
  return decoded;
}

std::string decode_header(const std::string& value) {
  if (!value.starts_with("=?")) return value;
  std::string decoded;
  for (const auto& word : std::vector<std::string>(absl::StrSplit(value, "\r\n "))) {
    std::string bytes;
    EXPECT_TRUE(absl::Base64Unescape(word.substr(10, word.size() - 12), &bytes)) << word;
    EXPECT_EQ(base::utf8::decode(bytes).find(base::utf8::kReplacementCharacter), std::string::npos);
    decoded += bytes;
  }
  return decoded;
}

TEST(Mime, FormatsHeadersOfPlainMail) {
  const std::string formatted = format_mail(kPlainMail, kConfirmation, 86'400'000).value();
  EXPECT_THAT(formatted, testing::StartsWith("From: Test Books\r\n <shop@shop.example>\r\n"
                                             "To: <ada@example.org>\r\nSubject: Your order\r\n"
                                             "Date: Fri, 02 Jan 1970 00:00:00 +0000\r\n"));
  EXPECT_THAT(formatted, testing::EndsWith("<p>Hello</p>\r\n\r\n--=_alternative--\r\n"));
}

TEST(Mime, AnyTextSurvivesInShortAsciiLinesAndAddsNoHeader) {
  const std::vector<std::string> pieces = {
      "a", "word ", " ",  "\n", "\r\nBcc: x@y",   "=", "=?", ".",
      "ä", "本",    "📚", "\t", "--=_alternative"};
  std::mt19937 random(1);
  const auto text = [&] {
    std::string result;
    for (size_t count = random() % 60; count > 0; --count)
      result += pieces[random() % pieces.size()];
    return result;
  };
  for (int run = 0; run < 500; ++run) {
    const Mail mail = {text(), kPlainMail.from, kPlainMail.to, text(), text(), text()};
    const std::string formatted = format_mail(mail, kConfirmation, 0).value();
    for (const auto& line : std::vector<std::string>(absl::StrSplit(formatted, "\r\n"))) {
      ASSERT_LE(line.size(), 76u) << line;
      ASSERT_TRUE(std::ranges::all_of(line, [](char c) { return c >= ' ' && c <= '~'; })) << line;
    }
    ASSERT_THAT(between(formatted, "From:", "\r\n\r\n"), testing::Not(HasSubstr("Bcc")));
    ASSERT_EQ(decode_header(between(formatted, "From: ", "\r\n <")), mail.from_name);
    ASSERT_EQ(decode_header(between(formatted, "Subject: ", "\r\nDate")), mail.subject);
    ASSERT_EQ(decode_quoted_printable(between(formatted, "printable\r\n\r\n", "\r\n--=_")),
              mail.text);
  }
}

TEST(Mime, RejectsAddressThatCouldAddRecipientOrCommand) {
  for (const char* to :
       {"", "ada", "@x", "a@", "a@x,b@y", "a@x>\r\nRCPT TO:<b", "a b@x", "<a@x>"}) {
    Mail mail = kPlainMail;
    mail.to = to;
    EXPECT_TRUE(absl::IsInvalidArgument(format_mail(mail, kConfirmation, 0).status())) << to;
  }
  EXPECT_TRUE(is_mail_address("o'brien+books@bücher.example"));
}

TEST(Mime, MessageIdDependsOnlyOnOrderKindAndReference) {
  const auto id_of = [](const Message& message, base::WallMs now_ms) {
    return between(format_mail(kPlainMail, message, now_ms).value(), "Message-ID: ", "\r\n");
  };
  Message other = kConfirmation;
  other.id = 2;
  EXPECT_EQ(id_of(other, 5'000), id_of(kConfirmation, 0));
  other.reference = "shp_1";
  EXPECT_NE(id_of(other, 0), id_of(kConfirmation, 0));
}

}  // namespace
}  // namespace bookstore::outbox
