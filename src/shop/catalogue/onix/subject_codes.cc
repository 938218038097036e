#include "catalogue/onix/subject_codes.h"

#include <algorithm>
#include <string_view>

namespace bookstore::catalogue::onix {
namespace {

// The codes are prefixes, separated by spaces. Thema derives from BIC, and no prefix here has
// different meanings in the two. suggestions/ranking/audience.cc reads the names.
struct CodedSubject {
  std::string_view name, thema_or_bic, bisac;
};
constexpr CodedSubject kCodedSubjects[] = {
    {"children", "Y", "JUV JNF"},
    {"fiction", "F YF", "FIC JUV YAF"},
    {"non-fiction", "YN", "JNF YAN"},
    {"crime", "FF", "FIC022 FIC050"},
    {"mystery", "FF", "FIC022"},
    {"thriller", "FH", "FIC030 FIC031"},
    {"horror", "FK", "FIC015"},
    {"science fiction", "FL", "FIC028"},
    {"fantasy", "FM", "FIC009"},
    {"erotica", "FP FRX", "FIC005 FIC027010"},
    {"romance", "FR", "FIC027"},
    {"historical fiction", "FV", "FIC014"},
    {"comics", "X", "CGN"},
    {"art", "A", "ART DES PER PHO"},
    {"architecture", "AM", "ARC"},
    {"music", "AV", "MUS"},
    {"biography", "B DNB DNC", "BIO"},
    {"true crime", "BTC DNXC", "TRU"},
    {"language", "C E", "FOR LAN"},
    {"literature", "D", "LCO LIT"},
    {"poetry", "DC", "POE"},
    {"drama", "DD", "DRA"},
    {"literary criticism", "DS", "LIT"},
    {"reference", "G", "REF"},
    {"humanities", "H Q", ""},
    {"history", "HB HD N", "HIS"},
    {"philosophy", "HP QD", "PHI"},
    {"religion", "HR QR", "BIB REL"},
    {"society", "J", "SOC"},
    {"psychology", "JM", "PSY"},
    {"education", "JN YP YQ", "EDU STU"},
    {"politics", "JP", "POL"},
    {"business", "K", "BUS"},
    {"economics", "KC", ""},
    {"law", "L", "LAW"},
    {"medicine", "M", "MED"},
    {"science", "P", "SCI"},
    {"mathematics", "PB", "MAT"},
    {"environment", "R", ""},
    {"sport", "S WS", "SPO"},
    {"technology", "T", "TEC"},
    {"computing", "U", "COM"},
    {"wellbeing", "V", "HEA OCC"},
    {"family", "VFV VFX", "FAM"},
    {"self-help", "VS", "SEL"},
    {"leisure", "W", "ANT CRA GAM HOM"},
    {"cookery", "WB", "CKB"},
    {"transport", "WG", "TRA"},
    {"humour", "WH", "HUM"},
    {"gardening", "WM", "GAR"},
    {"nature", "WN", "NAT PET"},
    {"travel", "WT", "TRV"},
};

bool any_starts_with(const std::vector<std::string>& codes, std::string_view prefixes) {
  for (const std::string& prefix : split(prefixes, " "))
    for (const std::string& each : codes)
      if (each.starts_with(prefix)) return true;
  return false;
}

// `audience` is from code list 28.
bool has_audience(const XmlElement& detail, std::string_view audience) {
  return code(detail, "AudienceCode") == audience ||
         std::ranges::any_of(all(detail, "Audience"), [&](const XmlElement* each) {
           return code(*each, "AudienceCodeType") == "01" &&
                  code(*each, "AudienceCodeValue") == audience;
         });
}

}  // namespace

std::vector<std::string> subjects_from_codes(const XmlElement& detail) {
  std::vector<std::string> thema_or_bic = {code(detail, "BICMainSubject")};
  std::vector<std::string> bisac = {code(detail, "BASICMainSubject")};
  for (const std::string name : {"MainSubject", "Subject"}) {
    for (const XmlElement* subject : all(detail, name)) {
      const std::string scheme = code(*subject, name + "SchemeIdentifier");  // Code list 27.
      if (scheme == "10") bisac.push_back(code(*subject, "SubjectCode"));
      if (one_of(scheme, "12 17 93 98")) thema_or_bic.push_back(code(*subject, "SubjectCode"));
    }
  }
  std::vector<std::string> subjects;
  for (const CodedSubject& subject : kCodedSubjects)
    if (any_starts_with(thema_or_bic, subject.thema_or_bic) ||
        any_starts_with(bisac, subject.bisac))
      subjects.emplace_back(subject.name);
  // The code Y also covers teenagers. The qualifiers are the interest ages from 12 years.
  const bool teenage = has_audience(detail, "03") || any_starts_with(bisac, "YAF YAN") ||
                       any_starts_with(thema_or_bic, "5AN 5AP 5AQ 5AS 5AT 5AU");
  if (teenage || has_audience(detail, "02")) {
    std::erase(subjects, "children");
    subjects.emplace(subjects.begin(), teenage ? "young adult" : "children");
  }
  return subjects;
}

}  // namespace bookstore::catalogue::onix
