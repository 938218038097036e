#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace bookstore::catalogue::onix {

inline constexpr size_t kProductBytesMax = 2 << 20;

// A part of a message that is parsed as an XML document of its own.
struct Fragment {
  enum class Kind { kRootTag, kHeader, kProduct };
  Kind kind = Kind::kProduct;
  size_t line = 0;  // Of its first byte, counted from 1.
  std::string bytes;
  std::string damage = {};  // Set if `bytes` is incomplete, such as "has no end tag".
};

// Cuts a message at the tags of its root, header and products. An XML parser cannot continue after
// an error, so this is what limits damage to one product. Tags in comments and CDATA sections do
// not count. Takes linear time and holds at most a few times kProductBytesMax. Not thread-safe.
class Splitter {
 public:
  // `read` returns the next bytes of the file, or nullopt at its end.
  explicit Splitter(std::function<std::optional<std::string>()> read) : read_(std::move(read)) {}

  // Returns the next fragment, or nullopt at the end. The file may be several messages in a row, or
  // products without a message. Returns InvalidArgument if it is not ONIX, declares an entity or is
  // truncated.
  absl::StatusOr<std::optional<Fragment>> next();

 private:
  enum class Element { kRoot, kHeader, kProduct, kOther, kNone };
  struct Tag {
    Element element = Element::kNone;
    bool is_end = false;
  };

  std::string_view peek(size_t size);
  void take(size_t size);
  bool take_until(char delimiter);
  void take_tag();
  Tag peek_tag();
  absl::Status take_declaration();
  bool take_section(std::string_view opener, std::string_view closer);
  absl::StatusOr<std::optional<Fragment>> handle_outside(Tag tag);
  std::optional<Fragment> handle_inside(Tag tag);
  void begin(Fragment::Kind kind);
  Fragment finish(std::string_view damage);
  absl::Status error(std::string_view reason) const;

  std::function<std::optional<std::string>()> read_;
  std::string buffer_;
  size_t at_ = 0;  // Position in `buffer_`.
  size_t line_ = 1;
  Fragment current_;     // Unless `inside_`, the text since the last fragment.
  bool inside_ = false;  // A header or product is open.
  bool in_message_ = false;
  bool recognised_ = false;  // A root or product tag has occurred.
};

}  // namespace bookstore::catalogue::onix
