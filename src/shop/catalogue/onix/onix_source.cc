#include "catalogue/onix/onix_source.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "base/text/clean_text.h"
#include "base/text/utf8.h"
#include "catalogue/onix/encoding.h"
#include "catalogue/onix/product.h"
#include "catalogue/onix/splitter.h"

namespace bookstore::catalogue {
namespace onix {
namespace {

constexpr size_t kReadBytes = 64 << 10;
constexpr size_t kLabelPartCharactersMax = 80;

std::string read_part(std::istream& input) {
  std::string bytes(kReadBytes, '\0');
  input.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  bytes.resize(static_cast<size_t>(input.gcount()));
  return bytes;
}

// Returns the start of `value` on one line and without control characters.
std::string label_part(std::string_view value) {
  std::string part;
  const std::u32string characters =
      base::utf8::decode(value.substr(0, 4 * kLabelPartCharactersMax));
  for (const char32_t c : characters.substr(0, kLabelPartCharactersMax))
    base::utf8::append(c < 0x20 || (c >= 0x7F && c < 0xA0) ? U' ' : c, part);
  return base::clean_text(part);
}

// Finds the record reference without a parser, because the product may not be well-formed.
std::string record_reference(std::string_view xml) {
  const size_t start = xml.find('>', std::min(xml.find("RecordReference"), xml.find("a001")));
  if (start == std::string_view::npos) return "";
  return label_part(xml.substr(start + 1, xml.find('<', start) - start - 1));
}

// Returns the tree with reference names, or what is wrong with the fragment.
std::variant<XmlElement, std::string> parse(const Fragment& fragment, const std::string& xml) {
  if (!fragment.damage.empty()) return fragment.damage;
  // The wrapper makes the spelling and prefix of the fragment's own name irrelevant.
  markup::XmlReader reader({"fragment"}, true);
  const absl::Status status = reader.feed("<fragment>" + xml + "</fragment>", true);
  std::optional<XmlElement> wrapper = reader.next();
  if (!status.ok() || !wrapper || wrapper->children.empty()) {
    return "is not valid XML in line " + std::to_string(fragment.line + reader.line() - 1) + " (" +
           std::string(status.message()) + ")";
  }
  expand_short_tags(*wrapper);
  XmlElement& element = wrapper->children.front();
  if (all(element, "RecordReference").size() > 1) return "contains parts of two records";
  return std::move(element);
}

// Puts the content of the elements that may hold XHTML into CDATA sections, so that an HTML parser
// reads it. Senders paste HTML into them, such as <br>, which is not well-formed XML.
std::string with_quoted_texts(std::string xml) {
  for (const std::string name : {"Text", "d104", "MainDescription", "d101", "Annotation", "d100",
                                 "BiographicalNote", "b044", "ReviewQuote", "e110"}) {
    const std::string end_tag = "</" + name + ">";
    std::string quoted;
    std::string_view rest = xml;
    for (size_t end; (end = rest.find(end_tag)) != std::string_view::npos;) {
      const std::string_view part = rest.substr(0, end);
      const size_t plain = part.rfind("<" + name + ">");
      const size_t attributed = part.find('>', part.rfind("<" + name + " "));
      // The content starts after the last start tag, or at 0 (npos + 1) if there is none.
      const size_t start = std::max(part.find('>', plain) + 1, attributed + 1);
      const bool quote = start > 0 && part.find("]]>", start) == std::string_view::npos;
      quoted.append(part.substr(0, start)).append(quote ? "<![CDATA[" : "");
      quoted.append(part.substr(start)).append(quote ? "]]>" : "").append(end_tag);
      rest.remove_prefix(end + end_tag.size());
    }
    xml = quoted.append(rest);
  }
  return xml;
}

class OnixSource final : public BookSource {
 public:
  OnixSource(std::istream& input, uint64_t size_bytes, std::string start, Decoder decoder,
             Context context)
      : input_(input),
        size_bytes_(size_bytes),
        start_(std::move(start)),
        decoder_(std::move(decoder)),
        context_(std::move(context)) {}

  // Reads up to the first product, so that a file of another kind fails before an import starts.
  absl::Status open() {
    first_ = next_product();
    return summary_.format.empty() && !first_->ok() ? first_->status() : absl::OkStatus();
  }

  absl::StatusOr<std::optional<SourceRecord>> next() override {
    if (!failure_.ok()) return failure_;
    const auto fragment = first_ ? *std::exchange(first_, std::nullopt) : next_product();
    if (!fragment.ok()) return failure_ = fragment.status();
    if (!*fragment) return std::nullopt;
    return convert_product(**fragment);
  }

  double fraction_read() const override {
    if (size_bytes_ == 0) return 0;
    return std::min(1.0, static_cast<double>(read_bytes_) / static_cast<double>(size_bytes_));
  }

  SourceSummary summary() const override {
    return {summary_.format.empty() ? "ONIX" : summary_.format, {}, summary_.warnings};
  }

 private:
  std::optional<std::string> read() {
    const std::string bytes = start_.empty() ? read_part(input_) : std::exchange(start_, {});
    if (bytes.empty()) return std::nullopt;
    read_bytes_ += bytes.size();
    return decoder_.with_ascii_markup(bytes);
  }

  absl::StatusOr<std::optional<Fragment>> next_product() {
    for (;;) {
      auto fragment = splitter_.next();
      if (input_.bad()) return absl::InvalidArgumentError("the rest of the file is unreadable");
      if (!fragment.ok() || !*fragment || (*fragment)->kind == Fragment::Kind::kProduct)
        return fragment;
      if ((*fragment)->kind == Fragment::Kind::kRootTag) {
        start_message((*fragment)->bytes);
      } else if (absl::Status status = read_header(**fragment); !status.ok()) {
        return status;
      }
    }
  }

  void start_message(std::string_view root_tag) {
    context_ = {context_.currency, context_.country, context_.now};
    summary_.format = "ONIX 2.1";  // Only later releases require the attribute.
    const size_t quote = root_tag.find_first_of("\"'", root_tag.find("release"));
    if (quote != std::string_view::npos) {
      summary_.format = "ONIX " + label_part(root_tag.substr(quote + 1, 3));
    } else if (root_tag.find("onix/3.") != std::string_view::npos) {
      summary_.format = "ONIX 3";
    }
  }

  absl::Status read_header(const Fragment& fragment) {
    const std::string xml = decoder_.decode_record(fragment.bytes).xml;
    const auto parsed = parse(fragment, xml);
    if (const auto* header = std::get_if<XmlElement>(&parsed)) {
      context_.default_currency = code(*header, "DefaultCurrencyCode");
      context_.default_language = code(*header, "DefaultLanguageOfText");
      context_.default_price_type = code(
          *header, has(*header, "DefaultPriceType") ? "DefaultPriceType" : "DefaultPriceTypeCode");
      return absl::OkStatus();
    }
    const std::string problem =
        "line " + std::to_string(fragment.line) + ": the header " + std::get<std::string>(parsed);
    for (const std::string_view name :
         {"DefaultCurrency", "DefaultPrice", "m185", "m186", "x310"}) {
      if (xml.find(name) != std::string::npos)
        return absl::InvalidArgumentError(problem +
                                          ", and prices depend on it; request the file again");
    }
    summary_.warnings = {problem + " and was ignored"};
    return absl::OkStatus();
  }

  SourceRecord convert_product(const Fragment& fragment) {
    Decoder::Record decoded = decoder_.decode_record(fragment.bytes);
    auto parsed = parse(fragment, decoded.xml);
    if (std::holds_alternative<std::string>(parsed)) {
      parsed = parse(fragment, with_quoted_texts(decoded.xml));
      decoded.repair = "has a text that is not valid XML, which was read as HTML";
    }
    SourceRecord record;
    if (const auto* product = std::get_if<XmlElement>(&parsed)) {
      record = read_product(*product, context_);
      if (!decoded.repair.empty() && std::holds_alternative<BookRow>(record.content))
        record.warnings.push_back({"", "the product " + decoded.repair});
    } else {
      record.content = RowProblem{"", "the product " + std::get<std::string>(parsed)};
    }
    // Many feeds are one long line, so the ordinal is part of the position.
    std::string label = "product " + std::to_string(++products_);
    const std::string reference = record_reference(decoded.xml);
    if (!reference.empty() && !record.label.starts_with(reference))
      label += ", record " + reference;
    record.label = record.label.empty() ? label : label + ", " + label_part(record.label);
    record.line = fragment.line;
    return record;
  }

  std::istream& input_;
  const uint64_t size_bytes_;
  uint64_t read_bytes_ = 0;
  std::string start_;  // The bytes that were read to detect the encoding.
  Decoder decoder_;
  Splitter splitter_{[this] { return read(); }};
  Context context_;
  SourceSummary summary_;
  std::optional<absl::StatusOr<std::optional<Fragment>>> first_;  // The result that open() read.
  absl::Status failure_;
  size_t products_ = 0;
};

}  // namespace
}  // namespace onix

absl::StatusOr<std::unique_ptr<BookSource>> open_onix(std::istream& input, uint64_t size_bytes,
                                                      const SourceOptions& options) {
  std::string start = onix::read_part(input);
  auto decoder = onix::Decoder::detect(start);
  if (!decoder.ok()) return decoder.status();
  onix::Context context{absl::AsciiStrToUpper(options.currency),
                        absl::AsciiStrToUpper(options.country),
                        base::format_rfc3339(options.now_ms).substr(0, 16)};
  auto source = std::make_unique<onix::OnixSource>(input, size_bytes, std::move(start),
                                                   *std::move(decoder), std::move(context));
  if (absl::Status status = source->open(); !status.ok()) return status;
  return source;
}

}  // namespace bookstore::catalogue
