#include "base/csv.h"

#include <algorithm>

#include "base/text/utf8.h"

namespace bookstore::base {

char find_delimiter(std::string_view text) {
  constexpr std::string_view kDelimiters = ",;\t";
  size_t counts[kDelimiters.size()] = {};
  bool quoted = false, begun = false;
  for (const char c : text) {
    if (c == '"') quoted = !quoted;
    if (quoted) continue;
    if (c == '\n' || c == '\r') {
      if (begun) break;
      continue;  // Skips leading empty lines.
    }
    begun = true;
    if (const size_t at = kDelimiters.find(c); at != std::string_view::npos) ++counts[at];
  }
  return kDelimiters[static_cast<size_t>(std::max_element(std::begin(counts), std::end(counts)) -
                                         std::begin(counts))];
}

CsvReader::CsvReader(std::string_view text, char delimiter) : text_(text), delimiter_(delimiter) {
  position_ = text.size() - without_byte_order_mark(text).size();
}

bool CsvReader::next(CsvRecord& record) {
  while (position_ < text_.size() && at_line_end()) end_line();
  if (position_ >= text_.size()) return false;
  const size_t start = position_;
  record = {.line = line_};
  read_record(record);
  if (!record.error.empty()) recover(start, record.line);
  return true;
}

void CsvReader::read_record(CsvRecord& record) {
  for (;;) {
    record.fields.push_back(read_field(record.error));
    if (!record.error.empty()) return;
    if (position_ >= text_.size()) return;
    if (at_line_end()) {
      end_line();
      return;
    }
    ++position_;  // Skips the delimiter.
  }
}

std::string CsvReader::read_field(std::string& error) {
  const size_t begin = after_blanks();
  if (begin >= text_.size() || text_[begin] != '"') return read_unquoted();
  position_ = begin;
  return read_quoted(error);
}

std::string CsvReader::read_quoted(std::string& error) {
  std::string field;
  ++position_;
  while (position_ < text_.size()) {
    if (at_line_end()) {
      const size_t begin = position_;
      end_line();
      field.append(text_.substr(begin, position_ - begin));
      continue;
    }
    const char c = text_[position_++];
    if (c != '"') {
      field.push_back(c);
    } else if (position_ < text_.size() && text_[position_] == '"') {
      field.push_back('"');
      ++position_;
    } else {
      position_ = after_blanks();
      if (position_ < text_.size() && text_[position_] != delimiter_ && !at_line_end())
        error = "text after a closing quote";
      return field;
    }
  }
  error = "a quote is never closed";
  return field;
}

std::string CsvReader::read_unquoted() {
  const size_t start = position_;
  while (position_ < text_.size() && text_[position_] != delimiter_ && !at_line_end()) ++position_;
  return std::string(text_.substr(start, position_ - start));
}

bool CsvReader::at_line_end() const {
  return text_[position_] == '\n' || text_[position_] == '\r';
}

size_t CsvReader::after_blanks() const {
  return std::min(text_.find_first_not_of(' ', position_), text_.size());
}

void CsvReader::end_line() {
  position_ += text_.substr(position_).starts_with("\r\n") ? 2 : 1;
  ++line_;
}

// Resumes after the first line of the malformed record, so that an unclosed quote does not consume
// the valid rows that follow it.
void CsvReader::recover(size_t record_start, size_t record_line) {
  position_ = std::min(text_.find_first_of("\r\n", record_start), text_.size());
  line_ = record_line;
  if (position_ < text_.size()) end_line();
}

}  // namespace bookstore::base
