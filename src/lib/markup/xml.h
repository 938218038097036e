#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"

namespace bookstore::markup {

// An XML element. Names have no namespace prefix, and all text is UTF-8.
struct XmlElement {
  std::string name;
  std::vector<std::pair<std::string, std::string>> attributes;
  std::string text;  // The text before the first child.
  std::vector<XmlElement> children;
  std::string tail;  // The text between the end tag and the next tag.
  size_t line = 0;   // Of the start tag, counted from 1.

  // Returns the first child with that name, or nullptr.
  const XmlElement* child(std::string_view child_name) const;
  // Returns the attribute's value, or an empty string.
  std::string_view attribute(std::string_view attribute_name) const;
};

// Limits of one record. XmlReader::feed() fails beyond them.
inline constexpr size_t kXmlRecordBytesMax = 8 << 20;
inline constexpr size_t kXmlDepthMax = 100;

// Parses a document incrementally with expat and returns the elements with chosen names, the
// records, as trees. Everything outside the records is discarded, so memory does not grow with the
// document.
//
// It never reads a DTD or an external entity, and fails on a document that declares an entity. The
// named entities of HTML are replaced, whether or not the document names a DTD. Not thread-safe.
class XmlReader {
 public:
  // With `force_utf8`, the encoding that the document declares is ignored.
  explicit XmlReader(std::vector<std::string> record_names, bool force_utf8 = false);
  ~XmlReader();

  // Parses the next part of the document. Returns InvalidArgument with the reason if the document
  // is not well-formed or exceeds a limit, and from then on. Earlier records remain available.
  absl::Status feed(std::string_view bytes, bool last);
  // Returns the oldest complete record that has not been returned yet.
  std::optional<XmlElement> next();
  // Returns the current line, which after a failure is the line of the error.
  size_t line() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace bookstore::markup
