#include "documents/mail.h"

#include <algorithm>

#include "base/status.h"
#include "base/text/clean_text.h"
#include "documents/variables.h"

namespace bookstore::documents {
namespace {

// A line break in a subject would start another header field.
std::string subject_line(std::string text) {
  std::ranges::replace_if(
      text, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
  return base::clean_text(text);
}

// Sections that are left out leave empty lines behind.
std::string without_repeated_empty_lines(std::string_view text) {
  std::string result;
  for (const char c : text)
    if (c != '\n' || !(result.empty() || result.ends_with("\n\n"))) result += c;
  while (result.ends_with('\n')) result.pop_back();
  return result + '\n';
}

}  // namespace

std::string_view to_text(MailKind kind) {
  return kMailKindNames.at(static_cast<size_t>(kind));
}

std::optional<MailKind> mail_kind_from_text(std::string_view text) {
  const auto found = std::ranges::find(kMailKindNames, text);
  if (found == kMailKindNames.end()) return std::nullopt;
  return static_cast<MailKind>(found - kMailKindNames.begin());
}

absl::StatusOr<Mail> render_mail(const Shop& shop, MailKind kind, const fulfilment::Record& record,
                                 std::string_view detail) {
  const Variables variables(shop, record.language);
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Object values, variables.mail(kind, record, detail));
  return Mail{subject_line(variables.render("subject.txt", values)),
              without_repeated_empty_lines(variables.render("mail.txt", values)),
              variables.render("mail.html", values) + '\n'};
}

}  // namespace bookstore::documents
