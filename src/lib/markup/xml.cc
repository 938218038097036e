#include "markup/xml.h"

#include <expat.h>

#include <algorithm>
#include <deque>

#include "base/check.h"
#include "markup/html_text.h"

namespace bookstore::markup {
namespace {

// expat takes the length as an int, and the size limit is checked between calls.
constexpr size_t kChunkBytes = 256 << 10;

// Prefixes are dropped without resolving them, because real files use undeclared ones.
std::string_view local_name(std::string_view name) {
  return name.substr(name.find(':') + 1);
}

size_t current_line(XML_Parser parser) {
#if XML_MAJOR_VERSION > 2 || XML_MINOR_VERSION >= 9
  return XML_GetCurrentLineNumber64(parser);
#else
  return XML_GetCurrentLineNumber(parser);
#endif
}

}  // namespace

const XmlElement* XmlElement::child(std::string_view child_name) const {
  const auto found = std::ranges::find(children, child_name, &XmlElement::name);
  return found == children.end() ? nullptr : &*found;
}

std::string_view XmlElement::attribute(std::string_view attribute_name) const {
  for (const auto& [key, value] : attributes)
    if (key == attribute_name) return value;
  return {};
}

struct XmlReader::State {
  std::unique_ptr<XML_ParserStruct, decltype(&XML_ParserFree)> parser{nullptr, &XML_ParserFree};
  std::vector<std::string> record_names;
  std::vector<XmlElement> open;  // The current record and its open descendants.
  std::deque<XmlElement> complete;
  size_t depth = 0;
  size_t record_bytes = 0;   // Memory of the current record.
  size_t pending_bytes = 0;  // Input since the last event, which expat has to buffer.
  std::string error;

  static State& of(void* user_data) { return *static_cast<State*>(user_data); }

  void fail(std::string reason) {
    if (error.empty()) error = std::move(reason);
    XML_StopParser(parser.get(), XML_FALSE);
  }

  // Returns false if the parser has failed. expat may deliver a few events after a stop.
  bool account(size_t bytes) {
    pending_bytes = 0;
    record_bytes += bytes;
    if (record_bytes > kXmlRecordBytesMax) fail("an element is larger than 8 MiB");
    return error.empty();
  }

  void start(std::string_view name, const XML_Char** attributes) {
    if (++depth > kXmlDepthMax) fail("elements are nested more than 100 levels deep");
    if (!account(0)) return;
    if (open.empty() && std::ranges::find(record_names, name) == record_names.end()) return;
    XmlElement element{.name = std::string(name), .line = current_line(parser.get())};
    size_t bytes = sizeof(XmlElement) + name.size();
    for (; *attributes != nullptr; attributes += 2) {
      const auto& added = element.attributes.emplace_back(local_name(attributes[0]), attributes[1]);
      bytes += sizeof(added) + added.first.size() + added.second.size();
    }
    if (account(bytes)) open.push_back(std::move(element));
  }

  void end() {
    --depth;
    if (!account(0) || open.empty()) return;
    XmlElement element = std::move(open.back());
    open.pop_back();
    if (!open.empty()) return open.back().children.push_back(std::move(element));
    complete.push_back(std::move(element));
    record_bytes = 0;
  }

  void add_text(std::string_view text) {
    if (!account(open.empty() ? 0 : text.size()) || open.empty()) return;
    XmlElement& parent = open.back();
    (parent.children.empty() ? parent.text : parent.children.back().tail) += text;
  }

  void add_entity(const std::string& name) {
    if (const auto text = named_entity(name)) return add_text(*text);
    fail("undefined entity &" + name.substr(0, 32) + ";");
  }
};

XmlReader::XmlReader(std::vector<std::string> record_names, bool force_utf8)
    : state_(std::make_unique<State>()) {
  XML_Parser parser = XML_ParserCreate(force_utf8 ? "UTF-8" : nullptr);
  BOOKSTORE_CHECK(parser != nullptr);
  state_->parser.reset(parser);
  state_->record_names = std::move(record_names);
  XML_SetUserData(parser, state_.get());
  XML_SetElementHandler(
      parser,
      [](void* state, const XML_Char* name, const XML_Char** attributes) {
        State::of(state).start(local_name(name), attributes);
      },
      [](void* state, const XML_Char*) { State::of(state).end(); });
  XML_SetCharacterDataHandler(parser, [](void* state, const XML_Char* text, int size) {
    State::of(state).add_text({text, static_cast<size_t>(size)});
  });
  XML_SetEntityDeclHandler(
      parser, [](void* state, const XML_Char*, int, const XML_Char*, int, const XML_Char*,
                 const XML_Char*, const XML_Char*, const XML_Char*) {
        State::of(state).fail("the document declares an entity, which is not allowed");
      });
  // Default attributes would be copied into every element.
  XML_SetAttlistDeclHandler(parser, [](void* state, const XML_Char*, const XML_Char*,
                                       const XML_Char*, const XML_Char*, int) {
    State::of(state).fail("the document declares attributes, which is not allowed");
  });
  // With a DTD that has not been read, expat reports an unknown entity as skipped instead of
  // failing. It reads a DTD only through an external entity handler, and there is none.
  XML_UseForeignDTD(parser, XML_TRUE);
  XML_SetSkippedEntityHandler(parser, [](void* state, const XML_Char* name, int is_parameter) {
    if (is_parameter == 0) State::of(state).add_entity(name);
  });
}

XmlReader::~XmlReader() = default;

absl::Status XmlReader::feed(std::string_view bytes, bool last) {
  State& state = *state_;
  for (bool done = false; !done && state.error.empty();) {
    const std::string_view chunk = bytes.substr(0, kChunkBytes);
    bytes.remove_prefix(chunk.size());
    done = bytes.empty();
    state.pending_bytes += chunk.size();
    if (XML_Parse(state.parser.get(), chunk.data(), static_cast<int>(chunk.size()), last && done) !=
        XML_STATUS_OK) {
      state.fail(XML_ErrorString(XML_GetErrorCode(state.parser.get())));
    } else if (state.pending_bytes > kXmlRecordBytesMax) {
      state.fail("a tag or comment is larger than 8 MiB");
    }
  }
  return state.error.empty() ? absl::OkStatus() : absl::InvalidArgumentError(state.error);
}

std::optional<XmlElement> XmlReader::next() {
  if (state_->complete.empty()) return std::nullopt;
  XmlElement record = std::move(state_->complete.front());
  state_->complete.pop_front();
  return record;
}

size_t XmlReader::line() const {
  return current_line(state_->parser.get());
}

}  // namespace bookstore::markup
