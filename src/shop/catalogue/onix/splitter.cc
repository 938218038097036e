#include "catalogue/onix/splitter.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "catalogue/onix/elements.h"

namespace bookstore::catalogue::onix {
namespace {

constexpr size_t kTagBytesMax = 4096;
constexpr size_t kTagNameBytesMax = 64;

bool is_name_character(char c) {
  return absl::ascii_isalnum(c) || c == ':' || c == '_' || c == '-' || c == '.';
}

}  // namespace

// Returns all unread bytes in the buffer, which are at least `size` unless the file ends earlier.
std::string_view Splitter::peek(size_t size) {
  while (buffer_.size() - at_ < size) {
    const std::optional<std::string> more = read_();
    if (!more) break;
    buffer_.erase(0, std::exchange(at_, 0));
    buffer_ += *more;
  }
  return std::string_view(buffer_).substr(at_);
}

// Moves `size` buffered bytes to the current fragment.
void Splitter::take(size_t size) {
  const std::string_view bytes = std::string_view(buffer_).substr(at_, size);
  at_ += bytes.size();
  line_ += static_cast<size_t>(std::count(bytes.begin(), bytes.end(), '\n'));
  const size_t room = kProductBytesMax - current_.bytes.size();
  current_.bytes += bytes.substr(0, room);
  if (bytes.size() > room)
    current_.damage = "is larger than " + std::to_string(kProductBytesMax >> 20) + " MiB";
}

// Returns false at the end of the file.
bool Splitter::take_until(char delimiter) {
  for (std::string_view rest = peek(1); !rest.empty(); rest = peek(1)) {
    const size_t found = rest.find(delimiter);
    take(found);
    if (found != std::string_view::npos) return true;
  }
  return false;
}

// Stops before the next tag if this one lacks its '>'.
void Splitter::take_tag() {
  const std::string_view rest = peek(kTagBytesMax).substr(0, kTagBytesMax);
  const size_t end = std::min(rest.find_first_of("<>", 1), rest.size());
  take(rest.substr(end).starts_with('>') ? end + 1 : end);
}

Splitter::Tag Splitter::peek_tag() {
  std::string_view name = peek(kTagNameBytesMax).substr(1, kTagNameBytesMax - 1);
  const bool is_end = name.starts_with('/');
  if (is_end) name.remove_prefix(1);
  const auto end = std::find_if_not(name.begin(), name.end(), is_name_character);
  if (end == name.begin()) return {};
  // At the end of the file, "<Product" may be the start of a longer name.
  if (end == name.end()) return {Element::kOther, is_end};
  name = std::string_view(name.begin(), end);
  name.remove_prefix(name.rfind(':') + 1);
  if (same_name(name, "Product")) return {Element::kProduct, is_end};
  if (same_name(name, "Header")) return {Element::kHeader, is_end};
  return {same_name(name, "ONIXMessage") ? Element::kRoot : Element::kOther, is_end};
}

// Takes a comment or CDATA section. Returns false if it is unclosed. That is also the case if
// another one opens first: its closer would join the start of one product to the price of another.
bool Splitter::take_section(std::string_view opener, std::string_view closer) {
  take(opener.size());
  for (size_t offset = 0; offset < kProductBytesMax; ++offset) {
    const std::string_view rest = peek(offset + opener.size()).substr(offset);
    if (rest.empty() || (rest[0] == '<' && rest.starts_with(opener))) break;
    if (rest[0] != closer[0] || !rest.starts_with(closer)) continue;
    take(offset + closer.size());
    return true;
  }
  return false;
}

// Takes markup that starts with "<!".
absl::Status Splitter::take_declaration() {
  const std::string_view rest = peek(kTagNameBytesMax);
  const bool comment = rest.starts_with("<!--");
  if (comment || rest.starts_with("<![CDATA[")) {
    if (comment ? take_section("<!--", "-->") : take_section("<![CDATA[", "]]>"))
      return absl::OkStatus();
    const std::string what = comment ? "a comment" : "a CDATA section";
    if (!inside_) return error(what + " is not closed; request the file again");
    if (current_.damage.empty()) current_.damage = "has " + what + " that is unclosed or too long";
    return absl::OkStatus();
  }
  if (!inside_ && rest.starts_with("<!ENTITY")) {
    return error(
        "the file declares XML entities, which can read local files or exhaust memory; request a "
        "file without <!ENTITY>");
  }
  take(1);
  return absl::OkStatus();
}

void Splitter::begin(Fragment::Kind kind) {
  current_ = {kind, line_, ""};
  inside_ = recognised_ = true;
  take_tag();
}

Fragment Splitter::finish(std::string_view damage) {
  if (current_.damage.empty()) current_.damage = damage;
  inside_ = false;
  return std::exchange(current_, {Fragment::Kind::kProduct, line_, ""});
}

absl::Status Splitter::error(std::string_view reason) const {
  return absl::InvalidArgumentError("line " + std::to_string(line_) + ": " + std::string(reason));
}

std::optional<Fragment> Splitter::handle_inside(Tag tag) {
  const Element open =
      current_.kind == Fragment::Kind::kHeader ? Element::kHeader : Element::kProduct;
  if (tag.is_end && tag.element == open) {
    take_tag();
    return finish("");
  }
  if (tag.element == Element::kProduct || tag.element == Element::kRoot)
    return finish("has no end tag");
  take(1);
  return std::nullopt;
}

absl::StatusOr<std::optional<Fragment>> Splitter::handle_outside(Tag tag) {
  if (tag.element == Element::kRoot && !tag.is_end) {
    if (in_message_) return error("a message starts inside another one, which is truncated");
    in_message_ = true;
    begin(Fragment::Kind::kRootTag);
    return finish("");
  }
  if (tag.element == Element::kProduct && !tag.is_end) {
    begin(Fragment::Kind::kProduct);
    return std::nullopt;
  }
  if (!recognised_ && tag.element != Element::kNone)
    return error("the file is XML, but not ONIX for Books: it does not start with <ONIXMessage>");
  if (tag.element == Element::kHeader && !tag.is_end) {
    begin(Fragment::Kind::kHeader);
    if (current_.bytes.ends_with("/>")) return finish("");
    return std::nullopt;
  }
  if (tag.element == Element::kNone || tag.element == Element::kOther) {
    take(1);
    return std::nullopt;
  }
  take_tag();
  if (tag.element == Element::kRoot) {
    in_message_ = false;
    return std::nullopt;
  }
  if (tag.element == Element::kHeader) current_.kind = Fragment::Kind::kHeader;
  return finish("has no start tag");
}

absl::StatusOr<std::optional<Fragment>> Splitter::next() {
  while (take_until('<')) {
    if (peek(2).starts_with("<!")) {
      if (absl::Status status = take_declaration(); !status.ok()) return status;
    } else if (inside_) {
      if (std::optional<Fragment> fragment = handle_inside(peek_tag())) return fragment;
    } else if (auto fragment = handle_outside(peek_tag()); !fragment.ok() || *fragment) {
      return fragment;
    }
  }
  if (!recognised_) return error("the file is not ONIX for Books: it has no <ONIXMessage>");
  if (!inside_ && !in_message_) return std::nullopt;
  const std::string place =
      inside_ ? "in the record that starts in line " + std::to_string(current_.line)
              : "before </ONIXMessage>";
  return error("the file is truncated: it ends " + place + "; download it again");
}

}  // namespace bookstore::catalogue::onix
