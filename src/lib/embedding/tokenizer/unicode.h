#pragma once

#include <string>

// Unicode character properties for the tokenizer and for title matching. Each uses the same Unicode
// version as the reference tokenizer (see tools/make_unicode_tables.py). Pure and thread-safe.
namespace bookstore::embedding {

// True for control, format and private-use characters and U+FFFD, which the tokenizer removes
// without splitting the word.
bool is_dropped(char32_t code_point);
// True for the White_Space property.
bool is_space(char32_t code_point);
// True for the eight CJK ranges that BERT splits into single characters. Excludes kana and Hangul.
bool is_cjk(char32_t code_point);
// True for the categories P* and the ASCII symbols $+<=>^`|~.
bool is_punctuation(char32_t code_point);
// True for the category Mn (nonspacing mark).
bool is_accent(char32_t code_point);
// Returns the one-to-one lowercase mapping, without the final-sigma rule or expansions.
char32_t lower_case(char32_t code_point);
// Converts `text` to NFD in place.
void decompose(std::u32string& text);

}  // namespace bookstore::embedding
