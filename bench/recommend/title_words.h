#pragma once

#include <array>
#include <string_view>

namespace bookstore::recommend {

// A subject of the synthetic purchase history, with the nouns used in its titles and descriptions.
struct SubjectWords {
  std::string_view name;
  std::array<std::string_view, 8> nouns;
};

inline constexpr std::array<SubjectWords, 24> kSubjects = {{
    {"science fiction",
     {"starship", "colony", "robot", "orbit", "alien signal", "android", "warp gate",
      "terraformer"}},
    {"fantasy",
     {"dragon", "wizard", "enchanted sword", "kingdom", "prophecy", "elven forest", "spell",
      "throne"}},
    {"mystery",
     {"detective", "alibi", "locked room", "clue", "inspector", "missing heiress", "suspect",
      "coroner"}},
    {"thriller",
     {"assassin", "conspiracy", "double agent", "hostage", "deadline", "fugitive", "bomb",
      "safe house"}},
    {"romance",
     {"wedding", "summer love", "letter", "second chance", "bookshop owner", "kiss", "widower",
      "ballroom"}},
    {"historical fiction",
     {"siege", "court", "merchant", "plague year", "queen", "revolution", "convent", "apprentice"}},
    {"horror",
     {"haunted house", "cellar", "possession", "graveyard", "curse", "creature", "asylum",
      "nightmare"}},
    {"biography",
     {"painter", "president", "inventor", "composer", "explorer", "dancer", "childhood", "diary"}},
    {"history",
     {"empire", "treaty", "battlefield", "archive", "dynasty", "parliament", "trade route",
      "monument"}},
    {"philosophy",
     {"virtue", "free will", "consciousness", "ethics", "stoic", "paradox", "dialogue", "truth"}},
    {"cooking",
     {"sourdough", "kitchen", "spice", "recipe", "market stall", "broth", "olive oil", "pastry"}},
    {"gardening",
     {"rose bed", "compost", "orchard", "greenhouse", "seedling", "hedge", "pruning", "meadow"}},
    {"travel",
     {"railway", "desert road", "harbour", "pilgrimage", "island ferry", "border town", "backpack",
      "caravan"}},
    {"nature",
     {"river", "wolf", "migration", "ancient forest", "glacier", "beehive", "coral reef", "heron"}},
    {"physics",
     {"quantum", "black hole", "relativity", "particle", "entropy", "telescope", "symmetry",
      "light"}},
    {"mathematics",
     {"prime number", "proof", "infinity", "geometry", "probability", "puzzle", "theorem", "knot"}},
    {"programming",
     {"compiler", "algorithm", "database", "refactoring", "concurrency", "type system", "debugger",
      "network"}},
    {"economics",
     {"market", "inflation", "central bank", "inequality", "trade", "incentive", "currency",
      "debt"}},
    {"psychology",
     {"memory", "habit", "attachment", "anxiety", "decision", "dream", "personality", "therapy"}},
    {"poetry", {"sonnet", "elegy", "silence", "moon", "verse", "longing", "season", "mirror"}},
    {"children",
     {"bear", "treehouse", "birthday", "little fox", "balloon", "bedtime", "puppy", "rainbow"}},
    {"art",
     {"fresco", "sculptor", "gallery", "colour", "portrait", "museum", "brush", "perspective"}},
    {"music",
     {"violin", "jazz club", "symphony", "record shop", "opera", "guitar", "rhythm", "choir"}},
    {"sport",
     {"marathon", "penalty", "mountain stage", "champion", "coach", "final", "rowing crew",
      "climber"}},
}};

inline constexpr std::array<std::string_view, 20> kAdjectives = {
    "Last",   "Quiet",    "Hidden",  "Burning", "Second", "Long",    "Broken",
    "Golden", "Distant",  "Little",  "Secret",  "Winter", "Lost",    "Perfect",
    "Wild",   "Ordinary", "Endless", "Bitter",  "Blue",   "Restless"};

inline constexpr std::array<std::string_view, 24> kFirstNames = {
    "Ada",   "Bruno", "Clara", "Dmitri", "Elena", "Farid", "Greta", "Hugo",
    "Ines",  "Jonas", "Keiko", "Liam",   "Mara",  "Nils",  "Olga",  "Pedro",
    "Quinn", "Rosa",  "Sven",  "Tara",   "Umar",  "Vera",  "Wim",   "Yara"};
inline constexpr std::array<std::string_view, 30> kLastNames = {
    "Abel",    "Brandt", "Castell", "Dufour",    "Eriksen", "Fontane", "Gallo",  "Hartmann",
    "Ivanova", "Jansen", "Kovacs",  "Lindqvist", "Moreau",  "Novak",   "Okafor", "Petrov",
    "Quist",   "Romano", "Sato",    "Tanaka",    "Ueda",    "Varga",   "Weiss",  "Ximenes",
    "Yilmaz",  "Zeman",  "Ashby",   "Byrne",     "Conti",   "Doyle"};

}  // namespace bookstore::recommend
