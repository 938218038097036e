#include "bench/search/generated_catalogue.h"

#include <cstdio>
#include <iterator>
#include <string_view>
#include <vector>

#include "catalogue/isbn.h"

namespace bookstore::bench {
namespace {

using std::string;
using Words = std::vector<string>;

// Title patterns and word lists of one language. Patterns contain the placeholders {a}djective,
// {n}oun, {p}lace and {f}irst name.
struct Language {
  string code;
  int percent;  // Percentage of all books.
  Words titles, adjectives, nouns, first_names, last_names;
};

const std::vector<Language>& languages() {
  static const std::vector<Language> all = {
      {"en",
       55,
       {"The {a} {n}", "The {n} of {p}", "{f}'s {n}", "{a} {n}", "A {n} in {p}", "The Last {n}",
        "{n} and {n}", "Beyond the {a} {n}", "When the {n} Came to {p}", "The {n} Who Forgot {p}",
        "Letters from {p}", "How to Keep a {n}", "A Short History of the {n}", "Under the {a} {n}"},
       {"Silent",    "Broken",    "Hidden",   "Crimson",   "Hollow",   "Distant",
        "Burning",   "Forgotten", "Golden",   "Patient",   "Restless", "Winter",
        "Drowned",   "Paper",     "Electric", "Quiet",     "Crooked",  "Borrowed",
        "Invisible", "Salted",    "Northern", "Wandering", "Glass",    "Iron"},
       {"River",     "Garden",     "Orchard",   "Lighthouse",   "Clock",   "Harbour",
        "Archive",   "Engine",     "Daughter",  "Cartographer", "Winter",  "Bridge",
        "Library",   "Orchestra",  "Island",    "Mirror",       "Voyage",  "Kitchen",
        "Machine",   "Physician",  "Beekeeper", "Mountain",     "Machine", "Comet",
        "Algorithm", "Translator", "Forest",    "Railway",      "Witness", "Shadow",
        "Glacier",   "Market"},
       {"Clara",  "Thomas", "Ruth",   "Samuel", "Iris",   "Edmund", "Hannah",
        "Walter", "Maeve",  "Leon",   "Nora",   "Gideon", "Esther", "Hugh",
        "Miriam", "Oscar",  "Adaeze", "Kofi",   "Priya",  "Arjun"},
       {"Ashworth", "Whitlock", "Okafor",   "Mbeki",    "Raman",    "Hargreave",
        "Calloway", "Finch",    "Donnelly", "Marsh",    "Ellery",   "Sutherland",
        "Penrose",  "Adeyemi",  "Chandra",  "Whitaker", "Holloway", "Brennan",
        "Osei",     "Tremaine", "Lockhart", "Winslow",  "Nakamura", "Castellan"}},
      {"fr",
       12,
       {"Le {n} de {p}", "{n} {a}", "Le dernier {n}", "Un {n} à {p}", "Les {n}s de {p}",
        "Le {n} et la nuit", "Lettres de {p}"},
       {"silencieux", "oublié", "rouge", "lointain", "perdu", "secret", "doré", "invisible"},
       {"jardin", "fleuve", "phare", "miroir", "voyage", "témoin", "château", "marché", "horloger",
        "médecin", "hiver", "train"},
       {"Émile", "Hélène", "Gaspard", "Chloé", "Étienne", "Solène", "Benoît", "Margaux"},
       {"Lefèvre", "Moreau", "Beaumont", "Girard", "Chevallier", "Dubois", "Fontaine",
        "Rousselot"}},
      {"de",
       12,
       {"Der {a} {n}", "Der {n} von {p}", "Ein {n} in {p}", "Der letzte {n}", "Briefe aus {p}",
        "{n} und {n}"},
       {"stille", "verlorene", "goldene", "ferne", "gläserne", "geheime", "dunkle", "blaue"},
       {"Garten", "Fluss", "Turm", "Spiegel", "Zeuge", "Winter", "Bahnhof", "Arzt", "Wald", "Markt",
        "Hafen", "Schatten"},
       {"Jürgen", "Käthe", "Lukas", "Anneliese", "Matthias", "Ulrike", "Björn", "Friederike"},
       {"Müller", "Schäfer", "Brandt", "Vogel", "Königsberg", "Lindner", "Grünwald", "Hoffmann"}},
      {"es",
       12,
       {"El {n} de {p}", "El {n} {a}", "El último {n}", "Un {n} en {p}", "Cartas desde {p}",
        "El {n} y la noche"},
       {"olvidado", "silencioso", "perdido", "dorado", "secreto", "lejano", "rojo", "invisible"},
       {"jardín", "río", "faro", "espejo", "viaje", "testigo", "mercado", "relojero", "médico",
        "invierno", "tren", "puente"},
       {"José", "Lucía", "Andrés", "Inés", "Martín", "Sofía", "Tomás", "Belén"},
       {"García", "Ibáñez", "Núñez", "Fernández", "Castaño", "Rojas", "Domínguez", "Peña"}},
      {"it",
       5,
       {"Il {n} di {p}", "Il {n} {a}", "L'ultimo {n}", "Un {n} a {p}", "Lettere da {p}"},
       {"silenzioso", "perduto", "dorato", "segreto", "lontano", "invisibile"},
       {"giardino", "fiume", "faro", "viaggio", "testimone", "mercato", "treno", "ponte"},
       {"Niccolò", "Chiara", "Lorenzo", "Beatrice"},
       {"Rossi", "De Santis", "Bianchi", "Moretti", "Ferrara"}},
      {"sv",
       4,
       {"Den {a} {n}", "En {n} i {p}", "Brev från {p}", "Den sista {n}"},
       {"tysta", "glömda", "gyllene", "hemliga"},
       {"trädgården", "floden", "fyren", "spegeln", "resan", "vintern"},
       {"Åsa", "Göran", "Sören", "Malin"},
       {"Lindström", "Åkesson", "Nyström", "Bergqvist"}}};
  return all;
}

const Words kPlaces = {"Lisbon",   "Kyoto",     "Marrakesh", "Tallinn",  "Valparaíso", "Nairobi",
                       "Trieste",  "Calcutta",  "Reykjavík", "Odessa",   "Havana",     "Kraków",
                       "Zanzibar", "Edinburgh", "Samarkand", "Montréal", "Penang",     "Tbilisi",
                       "Galway",   "Patagonia", "Bruges",    "Isfahan",  "Salvador",   "Hanoi"};

// The subjects of a genre and the phrases from which its descriptions are assembled.
struct Genre {
  Words subjects, protagonists, topics, plot_twists, tones;
};

const std::vector<Genre>& genres() {
  static const std::vector<Genre> all = {
      {{"mystery", "crime", "thriller"},
       {"A retired inspector", "A court stenographer", "A young coroner", "A disgraced reporter"},
       {"a poisoned heir", "three letters without a sender", "a body in the salt works",
        "a forged will", "the theft of a violin", "a locked observatory", "a vanished bride"},
       {"finds that every witness has told the same lie", "is warned off by an old friend",
        "learns that the victim never existed", "must hide the only proof"},
       {"The solution is fair and cold.", "Rain and bad coffee set the tone.",
        "Suspicion falls on everyone in turn."}},
      {{"science fiction", "space", "robots"},
       {"A repair engineer", "The last pilot of a colony ship", "A machine with borrowed memories",
        "A terraforming botanist"},
       {"a signal from a dead moon", "a mutiny among the harvesters", "a planet without night",
        "an engine that bends time", "the trial of an android", "a garden in orbit"},
       {"discovers that the crew is being dreamt", "has nine days of air left",
        "teaches the enemy to count", "breaks the law that keeps the station alive"},
       {"Physics and loneliness share the page.", "Ideas come quickly and jokes are dry.",
        "It asks what counts as a person."}},
      {{"history", "politics", "biography"},
       {"A historian", "The author, a former diplomat,", "An archivist", "A war correspondent"},
       {"the fall of a trading empire", "the women who built the railways", "a forgotten famine",
        "the election that nobody won", "the siege of a river town", "a century of smugglers"},
       {"follows the money through four archives", "lets the defeated speak for themselves",
        "corrects a legend that schoolbooks repeat", "traces one family through three wars"},
       {"Maps and letters support the argument.", "Clear, angry and well sourced.",
        "A narrative for general readers."}},
      {{"romance", "literary fiction", "family saga"},
       {"A widowed piano teacher", "Two sisters", "A translator", "A boatbuilder's son"},
       {"an inheritance nobody wants", "a summer house and its debts", "a marriage of convenience",
        "the return of a lost brother", "a garden divided by a wall",
        "letters kept for forty years"},
       {"must choose between staying and being known", "falls in love at the worst moment",
        "says at last what the family has avoided", "learns to live with an unfinished story"},
       {"Quiet, observant and sometimes very funny.", "Small gestures carry the weight.",
        "The ending is earned and not sweet."}},
      {{"fantasy", "adventure", "young adult"},
       {"A goat-keeper's daughter", "An apprentice mapmaker", "A thief without a shadow",
        "The youngest of the river guards"},
       {"a dragon that collects songs", "a kingdom under the lake",
        "a sword that must not be named", "the winter that came in June",
        "a school for weather witches", "a bargain with the tide"},
       {"sets out with a map that changes", "is betrayed by the one who taught her",
        "breaks a spell older than the mountains", "has to return what she never stole"},
       {"Magic has a price here.", "Friendship matters more than crowns.",
        "Old tales are turned inside out."}},
      {{"computing", "programming", "software engineering"},
       {"A systems engineer", "Two teachers", "A long-time maintainer", "The author"},
       {"distributed storage", "compilers for small machines", "testing under failure",
        "data structures that scale", "network protocols", "secure interfaces"},
       {"builds a working system chapter by chapter", "explains trade-offs with measurements",
        "collects mistakes and their repairs",
        "starts from first principles and ends in production"},
       {"Exercises have solutions.", "Code is short and complete.",
        "For readers who already program."}},
      {{"cookery", "food science", "travel"},
       {"A market cook", "A food chemist", "A grandmother and her grandson", "A baker"},
       {"bread without hurry", "the spices of a harbour town", "soups for cold countries",
        "fermentation at home", "feasts for fast days", "street food by train"},
       {"explains why each step is there", "records recipes that were never written down",
        "cooks through a year of seasons", "argues for salt and patience"},
       {"Photographs are plain and useful.", "Stories stand beside every recipe.",
        "A book for the kitchen, not the shelf."}},
      {{"science", "nature", "environment"},
       {"A marine biologist", "A geologist", "A night-sky photographer", "A forester"},
       {"eels and their vanished sea", "the slow life of lichens", "what glaciers remember",
        "the music of whales", "volcanoes that sleep badly", "bees in the city"},
       {"spends a winter counting what is left", "explains new results without formulas",
        "walks the length of a dying river", "changes her mind in public"},
       {"Precise and full of wonder.", "The notes are as good as the text.",
        "It ends with things a reader can do."}},
      {{"children", "picture book", "animals"},
       {"A small fox", "Twins with one coat", "A very old elephant",
        "A mouse who is afraid of tea"},
       {"a lost button", "the first snow", "a noise in the attic", "a race nobody wants to win",
        "a birthday on the wrong day", "the moon in a bucket"},
       {"asks everyone in the wood for help", "finds a friend in the wrong house",
        "learns to say sorry", "stays up all night and sees why"},
       {"Made for reading aloud.", "Rhymes and soft colours.", "For ages three and up."}},
      {{"philosophy", "psychology", "essays"},
       {"A philosopher", "A therapist", "An essayist", "A judge"},
       {"the use of boredom", "promises and who may break them", "the art of changing one's mind",
        "fear in quiet times", "attention as a form of love", "what we owe to strangers"},
       {"argues by stories and counterexamples", "draws on experiments and on Montaigne",
        "doubts every easy answer", "turns confession into argument"},
       {"Short chapters, long thoughts.", "Clear without being simple.",
        "It rewards a second reading."}}};
  return all;
}

// Draws uniformly distributed values from a seeded generator. Each book uses its own Sampler.
class Sampler {
 public:
  explicit Sampler(uint64_t seed) : random_(seed) {}
  template <class Range>
  const auto& pick(const Range& range) {
    return range[random_.below(std::size(range))];
  }
  int64_t between(int64_t low, int64_t high) {
    return low + static_cast<int64_t>(random_.below(static_cast<uint64_t>(high - low + 1)));
  }
  bool chance(int percent) { return between(1, 100) <= percent; }

 private:
  base::SeededRandom random_;
};

const Language& choose_language(Sampler& sampler) {
  int64_t at = sampler.between(1, 100);
  for (const Language& language : languages()) {
    at -= language.percent;
    if (at <= 0) return language;
  }
  return languages().front();
}

string fill_pattern(const string& pattern, const Language& language, Sampler& sampler) {
  string text;
  for (size_t at = 0; at < pattern.size(); ++at) {
    if (pattern[at] != '{') {
      text += pattern[at];
      continue;
    }
    switch (pattern[at + 1]) {
      case 'a':
        text += sampler.pick(language.adjectives);
        break;
      case 'n':
        text += sampler.pick(language.nouns);
        break;
      case 'p':
        text += sampler.pick(kPlaces);
        break;
      default:
        text += sampler.pick(language.first_names);
    }
    at += 2;
  }
  return text;
}

string title_of(const Language& language, Sampler& sampler) {
  string title = fill_pattern(sampler.pick(language.titles), language, sampler);
  if (sampler.chance(12))
    title +=
        ": " + fill_pattern("{p}", language, sampler) + " " + std::to_string(sampler.between(1, 9));
  return title;
}

string description_of(const Genre& genre, Sampler& sampler) {
  const string& place = sampler.pick(kPlaces);
  string text = sampler.pick(genre.protagonists) + " in " + place + " looks into " +
                sampler.pick(genre.topics) + " and " + sampler.pick(genre.plot_twists) + ". ";
  if (sampler.chance(60)) {
    text += "From " + place + " the trail leads to " + sampler.pick(kPlaces) + " and to " +
            sampler.pick(genre.topics) + ". ";
  }
  return text + sampler.pick(genre.tones);
}

string isbn_of(int64_t number) {
  char digits[40];
  std::snprintf(digits, sizeof digits, "9798%08lld", static_cast<long long>(number));
  for (char check = '0'; check <= '9'; ++check)
    if (catalogue::valid_isbn13(string(digits) + check)) return string(digits) + check;
  return "";
}

string quoted(const string& field) {
  if (field.find_first_of(",\"\n") == string::npos) return field;
  string text = "\"";
  for (const char c : field) text += c == '"' ? "\"\"" : string(1, c);
  return text + "\"";
}

string joined(const Words& words) {
  string text;
  for (const string& word : words) text += (text.empty() ? "" : ";") + word;
  return text;
}

}  // namespace

catalogue::Book GeneratedCatalogue::next() {
  Sampler sampler(random_.next());
  const Language& language = choose_language(sampler);
  const Genre& genre = sampler.pick(genres());
  catalogue::Book book;
  char id[32];
  std::snprintf(id, sizeof id, "gen_%07lld", static_cast<long long>(++count_));
  book.id = id;
  book.isbn13 = isbn_of(count_);
  book.title = title_of(language, sampler);
  const int64_t authors = sampler.chance(15) ? 2 : 1;
  for (int64_t i = 0; i < authors; ++i)
    book.authors.push_back(sampler.pick(language.first_names) + " " +
                           static_cast<char>('A' + sampler.between(0, 25)) + ". " +
                           sampler.pick(language.last_names));
  book.year = static_cast<int32_t>(sampler.between(1890, 2026));
  book.language = language.code;
  book.subjects.push_back(sampler.pick(genre.subjects));
  const string& other = sampler.pick(sampler.pick(genres()).subjects);
  if (other != book.subjects[0]) book.subjects.push_back(other);
  // Adds a rare subject (0.1% of books) so that benchmarks cover a highly selective filter.
  if (sampler.between(1, 1'000) == 1) book.subjects.push_back("first editions");
  book.description = description_of(genre, sampler);
  book.price = {"EUR", 95 + 100 * sampler.between(5, 60)};
  book.initial_stock = sampler.chance(5) ? 0 : sampler.between(1, 200);
  return book;
}

string csv_header() {
  string line;
  for (const std::string_view column : catalogue::kColumns)
    line += (line.empty() ? "" : ",") + string(column);
  return line + "\n";
}

string csv_line(const catalogue::Book& book) {
  return book.id + "," + book.isbn13.value_or("") + "," + quoted(book.title) + "," +
         quoted(joined(book.authors)) + "," + std::to_string(book.year.value_or(0)) + "," +
         book.language + "," + quoted(joined(book.subjects)) + "," + quoted(book.description) +
         "," + std::to_string(book.price.minor) + "," + book.price.currency + "," +
         std::to_string(book.initial_stock) + "\n";
}

int print_catalogue(int64_t titles, uint64_t seed) {
  GeneratedCatalogue generated(seed);
  std::fputs(csv_header().c_str(), stdout);
  for (int64_t i = 0; i < titles; ++i) std::fputs(csv_line(generated.next()).c_str(), stdout);
  return std::fflush(stdout) == 0 ? 0 : 1;
}

}  // namespace bookstore::bench
