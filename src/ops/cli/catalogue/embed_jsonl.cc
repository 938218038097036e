#include "cli/catalogue/embed_jsonl.h"

#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <cmath>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "json/json.h"

namespace bookstore::cli {
namespace {

constexpr size_t kReadBytes = 1 << 18;
// Maximum batch size: at most a few seconds of work on one core.
constexpr size_t kBatchTexts = 256;

template <class Number>
void append_numbers(std::string& out, const std::vector<Number>& numbers) {
  char digits[32];
  for (size_t i = 0; i < numbers.size(); ++i) {
    if (i > 0) out += ',';
    out.append(digits, std::to_chars(digits, digits + sizeof digits, numbers[i]).ptr);
  }
}

absl::Status write_all(int out, std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = ::write(out, text.data(), text.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return absl::ErrnoToStatus(errno, "cannot write the vectors");
    text.remove_prefix(static_cast<size_t>(written));
  }
  return absl::OkStatus();
}

// Splits the input into lines and embeds them in batches.
class LineEmbedder {
 public:
  LineEmbedder(int out, const EmbedTexts& embed, const std::function<void(uint64_t)>& on_progress)
      : out_(out), embed_(embed), on_progress_(on_progress) {}

  absl::Status consume(std::string_view bytes) {
    for (;;) {
      const size_t end = bytes.find('\n');
      partial_line_.append(bytes.substr(0, end));
      if (partial_line_.size() > kEmbedLineBytesMax) {
        BOOKSTORE_RETURN_IF_ERROR(flush());
        return at_line(
            absl::InvalidArgumentError(absl::StrCat("longer than ", kEmbedLineBytesMax, " bytes")));
      }
      if (end == bytes.npos) return absl::OkStatus();
      bytes.remove_prefix(end + 1);
      BOOKSTORE_RETURN_IF_ERROR(end_line());
    }
  }

  absl::Status finish() {
    if (!partial_line_.empty()) BOOKSTORE_RETURN_IF_ERROR(end_line());
    return flush();
  }

  absl::Status flush() {
    if (texts_.empty()) return absl::OkStatus();
    BOOKSTORE_ASSIGN_OR_RETURN(const auto embedded, embed_(texts_));
    std::string text;
    for (const EmbeddedText& one : embedded) {
      BOOKSTORE_ASSIGN_OR_RETURN(const std::string line, format_embedded(one));
      text += line;
    }
    texts_.clear();
    BOOKSTORE_RETURN_IF_ERROR(write_all(out_, text));
    on_progress_(lines_);
    return absl::OkStatus();
  }

 private:
  absl::Status end_line() {
    auto text = parse_embed_line(partial_line_);
    if (!text.ok()) {
      BOOKSTORE_RETURN_IF_ERROR(flush());
      return at_line(text.status());
    }
    ++lines_;
    partial_line_.clear();
    texts_.push_back(std::move(*text));
    return texts_.size() < kBatchTexts ? absl::OkStatus() : flush();
  }

  absl::Status at_line(const absl::Status& status) const {
    return base::annotate(status, absl::StrCat("line ", lines_ + 1));
  }

  const int out_;
  const EmbedTexts& embed_;
  const std::function<void(uint64_t)>& on_progress_;
  std::string partial_line_;  // the incomplete last line
  std::vector<std::string> texts_;
  uint64_t lines_ = 0;  // valid lines consumed
};

}  // namespace

absl::StatusOr<std::string> format_embedded(const EmbeddedText& text) {
  for (const float number : text.embedding) {
    if (!std::isfinite(number)) {
      return absl::InternalError("the model produced a non-finite number");
    }
  }
  std::string line = "{\"ids\":[";
  append_numbers(line, text.ids);
  line += "],\"embedding\":[";
  append_numbers(line, text.embedding);
  return line + "]}\n";
}

absl::StatusOr<std::string> parse_embed_line(std::string_view line) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto value,
                             json::parse(line, {.max_bytes = kEmbedLineBytesMax}));
  const json::Object* object = value.if_object();
  const json::Value* text = object == nullptr ? nullptr : object->if_contains("text");
  if (text == nullptr || !text->is_string()) {
    return absl::InvalidArgumentError("not an object with a string \"text\"");
  }
  return std::string(text->get_string());
}

absl::Status embed_lines(int in, int out, const EmbedTexts& embed,
                         const std::function<void(uint64_t)>& on_progress) {
  LineEmbedder embedder(out, embed, on_progress);
  std::string buffer(kReadBytes, '\0');
  for (;;) {
    const ssize_t bytes_read = ::read(in, buffer.data(), buffer.size());
    if (bytes_read < 0 && errno == EINTR) continue;
    if (bytes_read < 0) return absl::ErrnoToStatus(errno, "cannot read the texts");
    if (bytes_read == 0) return embedder.finish();
    BOOKSTORE_RETURN_IF_ERROR(
        embedder.consume(std::string_view(buffer.data(), static_cast<size_t>(bytes_read))));
    BOOKSTORE_RETURN_IF_ERROR(embedder.flush());
  }
}

}  // namespace bookstore::cli
