#include "cli/catalogue/embed_jsonl.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <limits>
#include <thread>

#include "json/json.h"
#include "platform/os/fd.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::cli {
namespace {

using testing::HasSubstr;

struct Pipe {
  platform::Fd read_end, write_end;
  Pipe() {
    int ends[2];
    EXPECT_EQ(::pipe(ends), 0);
    read_end = platform::Fd(ends[0]);
    write_end = platform::Fd(ends[1]);
  }
};

// Fake embedding whose only component is the length of the text.
std::vector<EmbeddedText> embed_length(std::span<const std::string> texts) {
  std::vector<EmbeddedText> result;
  for (const std::string& text : texts) {
    result.push_back({{1, 2}, {static_cast<float>(text.size())}});
  }
  return result;
}

std::string line_of(size_t length) {
  return "{\"ids\":[1,2],\"embedding\":[" + std::to_string(length) + "]}\n";
}

struct Outcome {
  absl::Status status;
  std::string output;
  uint64_t done = 0;
};

Outcome run(const std::string& input) {
  Pipe in, out;
  Outcome result;
  std::jthread writer([&] {
    std::string_view remaining = input;
    while (!remaining.empty()) {
      const ssize_t written = ::write(in.write_end.get(), remaining.data(), remaining.size());
      if (written <= 0) break;
      remaining.remove_prefix(static_cast<size_t>(written));
    }
    in.write_end.close();
  });
  std::jthread reader([&] {
    char buffer[4096];
    ssize_t bytes_read;
    while ((bytes_read = ::read(out.read_end.get(), buffer, sizeof buffer)) > 0) {
      result.output.append(buffer, static_cast<size_t>(bytes_read));
    }
  });
  result.status = embed_lines(in.read_end.get(), out.write_end.get(), embed_length,
                              [&](uint64_t lines) { result.done = lines; });
  out.write_end.close();
  char rest[4096];
  while (::read(in.read_end.get(), rest, sizeof rest) > 0) continue;  // unblocks the writer
  writer.join();
  reader.join();
  return result;
}

TEST(EmbedLines, WritesOneLinePerInputLine) {
  const Outcome whole = run("{\"text\":\"\"}\n{\"text\":\"abc\"}\n{ \"text\" : \"\\u00e9\" }");
  EXPECT_OK(whole.status);
  EXPECT_EQ(whole.output, line_of(0) + line_of(3) + line_of(2));
  EXPECT_EQ(whole.done, 3u);
  EXPECT_EQ(run("").output, "");
}

TEST(EmbedLines, PreservesOrderAcrossBatches) {
  std::string input, expected;
  for (size_t i = 0; i < 3000; ++i) {
    input += "{\"text\":\"" + std::string(i % 700, 'x') + "\"}\n";
    expected += line_of(i % 700);
  }
  const Outcome all = run(input);
  EXPECT_OK(all.status);
  EXPECT_EQ(all.output, expected);
}

TEST(EmbedLines, InvalidLineReportsNumberAfterWritingEarlierLines) {
  for (const char* bad :
       {"", "{", "7", "{\"text\":7}", "{\"Text\":\"a\"}", "{\"text\":\"a\"} x",
        "{\"text\":\"a\",\"text\":\"b\"}", "{\"text\":\"\xff\"}", "{\"text\":\"a\tb\"}"}) {
    const Outcome stopped = run("{\"text\":\"ab\"}\n" + std::string(bad) + "\n{\"text\":\"c\"}\n");
    EXPECT_EQ(stopped.status.code(), absl::StatusCode::kInvalidArgument) << bad;
    EXPECT_THAT(std::string(stopped.status.message()), HasSubstr("line 2: ")) << bad;
    EXPECT_EQ(stopped.output, line_of(2)) << bad;
  }
}

TEST(EmbedLines, RejectsOverlongLine) {
  const std::string longest(kEmbedLineBytesMax - 11, 'x');
  EXPECT_EQ(run("{\"text\":\"" + longest + "\"}\n").output, line_of(longest.size()));
  const Outcome stopped = run("{\"text\":\"" + longest + "x\"}\n");
  EXPECT_THAT(std::string(stopped.status.message()),
              HasSubstr("line 1: longer than 1048576 bytes"));
  // An unterminated line is rejected as soon as it exceeds the limit.
  EXPECT_THAT(std::string(run(std::string(3 * kEmbedLineBytesMax, 'x')).status.message()),
              HasSubstr("line 1: longer"));
}

TEST(EmbedLines, WritesResultBeforeNextLineArrives) {
  Pipe in, out;
  std::jthread embedder([&] {
    EXPECT_OK(embed_lines(in.read_end.get(), out.write_end.get(), embed_length, [](uint64_t) {}));
    out.write_end.close();
  });
  for (size_t length = 1; length < 4; ++length) {
    const std::string line = "{\"text\":\"" + std::string(length, 'x') + "\"}\n";
    ASSERT_EQ(::write(in.write_end.get(), line.data(), line.size()),
              static_cast<ssize_t>(line.size()));
    char response[256];
    const ssize_t bytes_read = ::read(out.read_end.get(), response, sizeof response);  // blocks
    ASSERT_GT(bytes_read, 0);
    EXPECT_EQ(std::string(response, static_cast<size_t>(bytes_read)), line_of(length));
  }
  in.write_end.close();
}

TEST(EmbedLines, NumbersUseShortestRoundTripForm) {
  const EmbeddedText text = {{101, 102}, {0.1f, -1.5e-9f, 1.0f / 3}};
  const auto line = format_embedded(text);
  ASSERT_OK(line);
  EXPECT_EQ(*line, "{\"ids\":[101,102],\"embedding\":[0.1,-1.5e-09,0.33333334]}\n");
  const auto value = json::parse(*line);
  ASSERT_OK(value);
  const auto& numbers = value->get_object().at("embedding").get_array();
  for (size_t i = 0; i < numbers.size(); ++i) {
    EXPECT_EQ(static_cast<float>(numbers[i].to_number<double>()), text.embedding[i]);
  }
  EXPECT_FALSE(format_embedded({{1}, {std::numeric_limits<float>::quiet_NaN()}}).ok());
}

}  // namespace
}  // namespace bookstore::cli
