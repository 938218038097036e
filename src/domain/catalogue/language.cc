#include "catalogue/language.h"

#include <unordered_map>

#include "base/text/clean_text.h"

namespace bookstore::catalogue {
namespace {

// One line per language that has an ISO 639-1 code: that code, the ISO 639-2 codes (terminologic,
// then bibliographic if different), the English names, and the native names with and without
// accents. Common languages also have their German, French, Spanish, Italian, Dutch and Estonian
// names. Lookup lowercases only ASCII, so names that start with another letter are also listed
// capitalized.
// Sources: ISO 639-1 and 639-2 from the Library of Congress (Debian's iso-codes 4.15); native and
// translated names from Unicode CLDR 47.
constexpr std::string_view kLanguages = R"(
aa|aar|afar|qafar
ab|abk|abkhazian|Аԥсшәа|аԥсшәа
ae|ave|avestan
af|afr|afrikaans
ak|aka|akan
am|amh|amharic|አማርኛ
an|arg|aragonese|aragonés|aragones
ar|ara|arabic|العربية|arabisch|arabe|árabe|arabo|araabia
as|asm|assamese|অসমীয়া
av|ava|avaric
ay|aym|aymara
az|aze|azerbaijani|azərbaycan
ba|bak|bashkir|башҡорт|Башҡорт
be|bel|belarusian|беларуская|Беларуская
bg|bul|bulgarian|български|Български
bh|bih|bihari languages
bi|bis|bislama
bm|bam|bambara|bamanakan
bn|ben|bengali|বাংলা
bo|bod|tib|tibetan|བོད་སྐད་
br|bre|breton|brezhoneg
bs|bos|bosnian|bosanski
ca|cat|catalan|valencian|català|catala
ce|che|chechen|нохчийн|Нохчийн
ch|cha|chamorro
co|cos|corsican|corsu
cr|cre|cree
cs|ces|cze|czech|čeština|Čeština|cestina|tschechisch|tchèque|tcheque|checo|ceco|tsjechisch|tšehhi
cu|chu|church slavic|old slavonic|church slavonic|old bulgarian|old church slavonic|церковнослове́нскїй|Церковнослове́нскїй
cv|chv|chuvash|чӑваш чӗлхи|Чӑваш чӗлхи
cy|cym|wel|welsh|cymraeg
da|dan|danish|dansk|dänisch|danisch|danois|danés|danese|deens|taani
de|deu|ger|german|deutsch|allemand|alemán|aleman|tedesco|duits|saksa
dv|div|divehi|dhivehi|maldivian|ދިވެހިބަސް
dz|dzo|dzongkha|རྫོང་ཁ
ee|ewe|ewe|eʋegbe
el|ell|gre|modern greek|Ελληνικά|ελληνικά|greek|griechisch|grec|griego|greco|grieks|kreeka
en|eng|english|englisch|anglais|inglés|ingles|inglese|engels|inglise
eo|epo|esperanto
es|spa|spanish|castilian|español|espanol|spanisch|espagnol|spagnolo|spaans|hispaania
et|est|estonian|eesti|eesti keel|estnisch|estonien|estonio|estone|estisch
eu|eus|baq|basque|euskara
fa|fas|per|persian|فارسی|farsi
ff|ful|fulah|pulaar
fi|fin|finnish|suomi|finnisch|finnois|finlandés|finlandese|fins|soome
fj|fij|fijian
fo|fao|faroese|føroyskt
fr|fra|fre|french|français|francais|französisch|franzosisch|francés|frances|francese|frans|prantsuse
fy|fry|western frisian|frysk
ga|gle|irish|gaeilge
gd|gla|gaelic|scottish gaelic|gàidhlig|gaidhlig
gl|glg|galician|galego
gn|grn|guarani|avañe’ẽ
gu|guj|gujarati|ગુજરાતી
gv|glv|manx|gaelg
ha|hau|hausa
he|heb|hebrew|עברית|ivrit
hi|hin|hindi|हिन्दी
ho|hmo|hiri motu
hr|hrv|croatian|hrvatski
ht|hat|haitian|haitian creole|kreyòl ayisyen|kreyol ayisyen
hu|hun|hungarian|magyar|ungarisch|hongrois|húngaro|hungaro|ungherese|hongaars|ungari
hy|hye|arm|armenian|հայերեն|Հայերեն
hz|her|herero
ia|ina|interlingua
id|ind|indonesian|indonesia|bahasa indonesia
ie|ile|interlingue|occidental
ig|ibo|igbo|asụsụ igbo|asusu igbo
ii|iii|sichuan yi|nuosu|ꆈꌠꉙ
ik|ipk|inupiaq
io|ido|ido
is|isl|ice|icelandic|íslenska|Íslenska|islenska
it|ita|italian|italiano|italienisch|italien|italiaans|itaalia
iu|iku|inuktitut|ᐃᓄᒃᑎᑐᑦ
ja|jpn|japanese|日本語|japanisch|japonais|japonés|japones|giapponese|japans|jaapani
jv|jav|javanese|jawa
ka|kat|geo|georgian|ქართული
kg|kon|kongo
ki|kik|kikuyu|gikuyu|gĩgĩkũyũ|gigikuyu
kj|kua|kuanyama|kwanyama
kk|kaz|kazakh|қазақ тілі|Қазақ тілі
kl|kal|kalaallisut|greenlandic
km|khm|central khmer|ខ្មែរ
kn|kan|kannada|ಕನ್ನಡ
ko|kor|korean|한국어
kr|kau|kanuri
ks|kas|kashmiri|کٲشُر
ku|kur|kurdish|kurdî|kurdi
kv|kom|komi
kw|cor|cornish|kernewek
ky|kir|kirghiz|kyrgyz|кыргызча|Кыргызча
la|lat|latin|latina|latein|lateinisch|latino|latijn|ladina
lb|ltz|luxembourgish|letzeburgesch|lëtzebuergesch|letzebuergesch
lg|lug|ganda|luganda
li|lim|limburgan|limburger|limburgish
ln|lin|lingala|lingála
lo|lao|lao|ລາວ
lt|lit|lithuanian|lietuvių|lietuviu|lietuvių kalba|lietuviu kalba|litauisch|lituanien|lituano|litouws|leedu
lu|lub|luba-katanga|tshiluba
lv|lav|latvian|latviešu|latviesu|latviešu valoda|latviesu valoda|lettisch|letton|letón|lettone|lets|läti|lati
mg|mlg|malagasy
mh|mah|marshallese
mi|mri|mao|maori|māori
mk|mkd|mac|macedonian|македонски|Македонски
ml|mal|malayalam|മലയാളം
mn|mon|mongolian|монгол|Монгол
mr|mar|marathi|मराठी
ms|msa|may|malay|melayu|bahasa melayu
mt|mlt|maltese|malti
my|mya|bur|burmese|မြန်မာ
na|nau|nauru
nb|nob|norwegian bokmål|norwegian bokmal|norsk bokmål|norsk bokmal|bokmål|bokmal
nd|nde|north ndebele|isindebele
ne|nep|nepali|नेपाली
ng|ndo|ndonga
nl|nld|dut|dutch|flemish|nederlands|niederländisch|niederlandisch|holländisch|néerlandais|neerlandais|neerlandés|olandese|hollandi
nn|nno|norwegian nynorsk|norsk nynorsk|nynorsk
no|nor|norwegian|norsk|norwegisch|norvégien|norvegien|noruego|norvegese|noors|norra
nr|nbl|south ndebele|isindebele
nv|nav|navajo|navaho|diné bizaad|dine bizaad
ny|nya|chichewa|chewa|nyanja
oc|oci|occitan|provençal|provencal
oj|oji|ojibwa
om|orm|oromo|oromoo
or|ori|oriya|ଓଡ଼ିଆ
os|oss|ossetian|ossetic|ирон|Ирон
pa|pan|panjabi|punjabi|ਪੰਜਾਬੀ
pi|pli|pali
pl|pol|polish|polski|polnisch|polonais|polaco|polacco|pools|poola
ps|pus|pushto|pashto|پښتو
pt|por|portuguese|português|portugues|brazilian portuguese|portugiesisch|portugais|portugués|portoghese|portugees|portugali
qu|que|quechua|runasimi
rm|roh|romansh|rumantsch
rn|run|rundi|ikirundi
ro|ron|rum|romanian|moldavian|moldovan|română|romana
ru|rus|russian|русский|Русский|russisch|russe|ruso|russo|vene
rw|kin|kinyarwanda|ikinyarwanda
sa|san|sanskrit|संस्कृत भाषा
sc|srd|sardinian|sardu
sd|snd|sindhi|سنڌي
se|sme|northern sami|davvisámegiella|davvisamegiella
sg|sag|sango|sängö
si|sin|sinhala|sinhalese|සිංහල
sk|slk|slo|slovak|slovenčina|slovencina
sl|slv|slovenian|slovenščina|slovenscina
sm|smo|samoan
sn|sna|shona|chishona
so|som|somali|soomaali
sq|sqi|alb|albanian|shqip
sr|srp|serbian|српски|Српски|srpski
ss|ssw|swati|siswati
st|sot|southern sotho|sesotho
su|sun|sundanese|basa sunda
sv|swe|swedish|svenska|schwedisch|suédois|suedois|sueco|svedese|zweeds|rootsi
sw|swa|swahili|kiswahili
ta|tam|tamil|தமிழ்
te|tel|telugu|తెలుగు
tg|tgk|tajik|тоҷикӣ|Тоҷикӣ
th|tha|thai|ไทย
ti|tir|tigrinya|ትግርኛ
tk|tuk|turkmen|türkmen dili|turkmen dili
tl|tgl|tagalog
tn|tsn|tswana|setswana
to|ton|tonga|lea fakatonga
tr|tur|turkish|türkçe|turkce|türkisch|turkisch|turc|turco|turks|türgi
ts|tso|tsonga|xitsonga
tt|tat|tatar|татар|Татар
tw|twi|twi
ty|tah|tahitian
ug|uig|uighur|uyghur|ئۇيغۇرچە
uk|ukr|ukrainian|українська|Українська|ukrainisch|ukrainien|ucraniano|ucraino|oekraïens|ukraina
ur|urd|urdu|اردو
uz|uzb|uzbek|o‘zbek
ve|ven|venda|tshivenḓa|tshivenda
vi|vie|vietnamese|tiếng việt|tieng viet
vo|vol|volapük|volapuk
wa|wln|walloon|walon
wo|wol|wolof
xh|xho|xhosa|isixhosa
yi|yid|yiddish|ייִדיש
yo|yor|yoruba|Èdè yorùbá|èdè yorùbá|ede yoruba
za|zha|zhuang|chuang|vahcuengh
zh|zho|chi|chinese|中文|mandarin|chinesisch|chinois|chino|cinese|chinees|hiina
zu|zul|zulu|isizulu
)";

// ISO 639-2 codes without an ISO 639-1 equivalent, including und (undetermined), mul (multiple
// languages) and zxx (no linguistic content).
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

using Codes = std::unordered_map<std::string_view, std::string_view>;

// Removes the text up to and including the next `separator` and returns it without the separator.
std::string_view take_token(std::string_view& text, char separator) {
  const size_t end = text.find(separator);
  const std::string_view part = text.substr(0, end);
  text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
  return part;
}

Codes build_code_map() {
  Codes codes;
  for (std::string_view rest = kLanguages; !rest.empty();) {
    std::string_view row = take_token(rest, '\n');
    const std::string_view code = row.substr(0, row.find('|'));
    while (!row.empty()) codes.try_emplace(take_token(row, '|'), code);
  }
  for (std::string_view rest = kThreeLettersOnly; !rest.empty();) {
    for (std::string_view row = take_token(rest, '\n'); !row.empty();) {
      const std::string_view code = take_token(row, ' ');
      codes.try_emplace(code, code);
    }
  }
  return codes;
}

}  // namespace

std::optional<std::string> language_code(std::string_view text) {
  static const Codes codes = build_code_map();
  std::string name = base::clean_text(text);
  for (char& c : name)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  // Drops the region or script subtag, as in "en-GB" and "pt_BR".
  if (const size_t end = name.find_first_of("-_"); end == 2 || end == 3) name.resize(end);
  const auto found = codes.find(name);
  if (found == codes.end()) return std::nullopt;
  return std::string(found->second);
}

}  // namespace bookstore::catalogue
