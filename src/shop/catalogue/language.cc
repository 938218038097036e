#include "catalogue/language.h"

#include <array>
#include <unordered_map>

#include "base/text/clean_text.h"
#include "i18n/locale_data.h"

namespace bookstore::catalogue {
namespace {

// These languages are also recognized by their names in kDisplayLanguages.
constexpr std::string_view kCommonLanguages =
    "ar cs da de el en es et fi fr hu it ja la lt lv nl no pl pt ru sv tr uk zh";
constexpr std::array kDisplayLanguages = {"de", "es", "et", "fr", "it", "nl"};

// The spellings that ICU 72 does not list, after their ISO 639-1 code: the bibliographic codes and
// alternative names of ISO 639-2 (Debian's iso-codes 4.15), names from CLDR 47 and colloquial
// names.
constexpr std::string_view kOtherSpellings = R"(
aa|qafar
ab|Аԥсшәа
an|aragonés
ba|башҡорт
bh|bih|bihari languages
bn|bengali
bo|tib
ca|valencian
co|corsu
cs|cze
cu|old slavonic|church slavonic|old bulgarian|old church slavonic|церковнослове́нскїй
cv|чӑваш чӗлхи
cy|wel
de|ger
dv|dhivehi|maldivian|ދިވެހިބަސް
el|gre|modern greek
es|castilian
et|eesti keel
eu|baq
fa|per|farsi
ff|fulah
fi|finlandés
fr|fre
gd|gaelic
gn|avañe’ẽ
he|ivrit
ht|haitian|kreyòl ayisyen
hy|arm
id|bahasa indonesia
ie|occidental
ig|asụsụ igbo
ii|nuosu
is|ice
iu|ᐃᓄᒃᑎᑐᑦ
ka|geo
ki|gĩgĩkũyũ
kj|kwanyama
kl|greenlandic
km|central khmer
ky|kirghiz
la|latina|lateinisch
lb|letzeburgesch
li|limburgan|limburger
lt|lietuvių kalba
lv|latviešu valoda
mi|mao
mk|mac
ms|may|bahasa melayu
my|bur
nb|bokmål
nl|dut|flemish|holländisch
nn|nynorsk
nv|navaho|diné bizaad
ny|chichewa|chewa
oc|provençal
or|oriya
os|ossetian
pa|panjabi
ps|pushto
pt|brazilian portuguese
ro|rum|moldavian|moldovan
rw|ikinyarwanda
si|sinhalese
sk|slo
sq|alb
sr|srpski
ss|siswati
st|sesotho
tl|tgl|tagalog
tn|setswana
to|tonga
ts|xitsonga
ug|uighur
ve|tshivenḓa
wa|walon
za|chuang|vahcuengh
zh|chi|mandarin
)";

// ISO 639-2 codes without an ISO 639-1 equivalent, including und (undetermined), mul (multiple
// languages) and zxx (no linguistic content). ICU's list lacks the collective codes, and has
// codes of ISO 639-3.
constexpr std::string_view kThreeLettersOnly = R"(
ace ach ada ady afa afh ain akk ale alg alt ang anp apa arc arn arp art arw ast ath aus awa bad
bai bal ban bas bat bej bem ber bho bik bin bla bnt bra btk bua bug byn cad cai car cau ceb cel
chb chg chk chm chn cho chp chr chy cmc cnr cop cpe cpf cpp crh crp csb cus dak dar day del den
dgr din doi dra dsb dua dum dyu efi egy eka elx enm ewo fan fat fil fiu fon frm fro frr frs fur
gaa gay gba gem gez gil gmh goh gon gor got grb grc gsw gwi hai haw hil him hit hmn hsb hup iba
ijo ilo inc ine inh ira iro jbo jpr jrb kaa kab kac kam kar kaw kbd kha khi kho kmb kok kos kpe
krc krl kro kru kum kut lad lah lam lez lol loz lua lui lun luo lus mad mag mai mak man map mas
mdf mdr men mga mic min mis mkh mnc mni mno moh mos mul mun mus mwl mwr myn myv nah nai nap nds
new nia nic niu nog non nqo nso nub nwc nym nyn nyo nzi osa ota oto paa pag pal pam pap pau peo
phi phn pon pra pro raj rap rar roa rom rup sad sah sai sal sam sas sat scn sco sel sem sga sgn
shn sid sio sit sla sma smi smj smn sms snk sog son srn srr ssa suk sus sux syc syr tai tem ter
tet tig tiv tkl tlh tli tmh tog tpi tsi tum tup tut tvl tyv udm uga umb und vai vot wak wal war
was wen xal yao yap ypk zap zbl zen zgh znd zun zxx zza
)";

using Codes = std::unordered_map<std::string, std::string>;  // By folded spelling.

// Removes the text up to and including the next `separator` and returns it without the separator.
std::string_view take_token(std::string_view& text, char separator) {
  const size_t end = text.find(separator);
  const std::string_view part = text.substr(0, end);
  text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
  return part;
}

Codes build_code_map() {
  Codes codes;
  for (const auto& [code, three_letters] : i18n::language_codes())
    codes.insert({{code, code}, {three_letters, code}});
  for (std::string_view rest = kOtherSpellings; !rest.empty();) {
    std::string_view row = take_token(rest, '\n');
    const std::string_view code = row.substr(0, row.find('|'));
    while (!row.empty()) codes.try_emplace(i18n::fold_case_and_accents(take_token(row, '|')), code);
  }
  for (std::string_view rest = kThreeLettersOnly; !rest.empty();) {
    for (std::string_view row = take_token(rest, '\n'); !row.empty();) {
      const std::string_view code = take_token(row, ' ');
      codes.emplace(code, code);
    }
  }
  return codes;
}

Codes build_name_map() {
  Codes codes;
  const auto add = [&](const std::string& code, const std::string& display_language) {
    codes.try_emplace(i18n::fold_case_and_accents(i18n::language_name(code, display_language)),
                      code);
  };
  for (const auto& [code, three_letters] : i18n::language_codes()) {
    add(code, "en");
    add(code, code);
    if (kCommonLanguages.find(code) == std::string_view::npos) continue;
    for (const char* display_language : kDisplayLanguages) add(code, display_language);
  }
  return codes;
}

}  // namespace

std::optional<std::string> language_code(std::string_view text) {
  std::string name = i18n::fold_case_and_accents(base::clean_text(text));
  if (name.empty()) return std::nullopt;
  // Drops the region or script subtag, as in "en-GB" and "pt_BR".
  if (const size_t end = name.find_first_of("-_"); end == 2 || end == 3) name.resize(end);
  static const Codes codes = build_code_map();
  if (const auto found = codes.find(name); found != codes.end()) return found->second;
  // Reading the names maps several megabytes of ICU's data, and most input is a code.
  static const Codes names = build_name_map();
  if (const auto found = names.find(name); found != names.end()) return found->second;
  return std::nullopt;
}

}  // namespace bookstore::catalogue
