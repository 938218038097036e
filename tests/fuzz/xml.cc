// Fuzzes the XML reader and the HTML conversion. The records must not depend on how the input is
// split into chunks.
#include "markup/xml.h"

#include <cstdint>

#include "expect.h"
#include "markup/html_text.h"

namespace bookstore::markup {
namespace {

std::string describe(const XmlElement& element) {
  std::string text = "<" + element.name + ">" + element.text;
  for (const XmlElement& child : element.children) text += describe(child) + child.tail;
  return text + "</>";
}

// Returns nullopt if the document is rejected.
std::optional<std::string> records_of(std::string_view document, size_t split) {
  XmlReader reader({"item", "a"});
  if (!reader.feed(document.substr(0, split), false).ok() ||
      !reader.feed(document.substr(split), true).ok())
    return std::nullopt;
  std::string text;
  while (const auto record = reader.next()) text += describe(*record);
  return text;
}

void read(std::string_view input) {
  const auto whole = records_of(input, 0), halves = records_of(input, input.size() / 2);
  if (whole && halves) FUZZ_EXPECT(*whole == *halves);
  looks_like_html(input);
  const std::string text = html_to_text(input);
  FUZZ_EXPECT(text.find("\n\n\n") == std::string::npos);
  FUZZ_EXPECT(!text.starts_with('\n') && !text.ends_with('\n'));
}

}  // namespace
}  // namespace bookstore::markup

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  bookstore::markup::read({reinterpret_cast<const char*>(data), size});
  return 0;
}
