-- Search by series, volume, barcode, the fields of 0058 and transliterated names (docs/adr/0085).
-- Owner: src/domain/catalogue.

-- Unlike in 0024, '#' becomes "sharp" only after a single letter ("C#"), so "#3" is the word "3".
CREATE OR REPLACE FUNCTION catalogue.plain(value text) RETURNS text
LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$
  SELECT btrim(regexp_replace(
    regexp_replace(
      replace(replace(lower(public.unaccent('public.unaccent'::regdictionary,
                                            normalize(value, NFKC))), 'ς', 'σ'), '++', 'pp'),
      '\m([a-z])#', '\1sharp ', 'g'),
    '[\u0001-\u002f\u003a-\u0040\u005b-\u0060\u007b-\u00bf\u2000-\u206f\u3000-\u303f\u30fb]+',
    ' ', 'g'))
$$;

-- Like plain(), but keeps the punctuation, which the parser of series titles needs.
CREATE FUNCTION catalogue.fold(value text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
  SELECT CASE WHEN octet_length(value) = length(value) THEN lower(value COLLATE "C") COLLATE "default"
    ELSE replace(lower(public.unaccent('public.unaccent'::regdictionary, normalize(value, NFKC))),
                 'ς', 'σ') END
$$;

-- Returns the words of the series, the volume and a title that may be numbered, each with the prefix
-- "@@". The index then finds them without reading the books that have the word in another field.
-- The pattern accepts every title in which catalogue/series.h can find a number.
CREATE FUNCTION catalogue.series_words(plain_title text, series text, volume text) RETURNS tsvector
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE
  numbered CONSTANT boolean := plain_title ~
    '[0-9]| ([ivx]{1,5}|one|two|three|four|five|six|seven|eight|nine|ten|eleven|twelve)\M';
  words text;
BEGIN
  IF series = '' AND NOT numbered THEN RETURN ''; END IF;
  words := catalogue.plain(series || ' ' || volume) || CASE WHEN numbered THEN ' ' || plain_title ELSE '' END;
  words := words || ' ' || array_to_string(ARRAY(
    SELECT unpadded[1] FROM regexp_matches(words, '\m0+([0-9]+)', 'g') AS unpadded), ' ');
  RETURN array_to_tsvector(ARRAY(
    SELECT '@@' || word
    FROM unnest(tsvector_to_array(to_tsvector('pg_catalog.simple', catalogue.pairs(words)))) AS word));
END $$;

-- Weights: A titles and series, B people, C subjects and publisher, D description and other details.
-- Only authors have a surname lexeme ("@king"). Initials are indexed joined and apart.
CREATE FUNCTION catalogue.search_document(
  language text, title text, subtitle text, other_titles text[], series text, volume text,
  authors text[], contributor_names text[], subjects text[], publisher text, description text,
  binding text, condition text, condition_note text) RETURNS tsvector
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE
  people CONSTANT text := array_to_string(authors || contributor_names, ' ');
  details CONSTANT text := concat_ws(' ', volume, nullif(binding, 'other'), condition_note,
                                     CASE WHEN condition <> 'new' THEN 'used' END);
  document tsvector := catalogue.search_document(
    language, concat_ws(' ', title, subtitle, array_to_string(other_titles, ' '), series), authors,
    subjects || publisher, description || ' ' || details);
BEGIN
  IF contributor_names <> '{}' OR people ~ '\m[A-Z]{2,3} ' THEN
    document := document || setweight(to_tsvector('pg_catalog.simple',
      catalogue.pairs(catalogue.plain(regexp_replace(people, '\m([A-Z])([A-Z])([A-Z]?) ', '\& \1 \2 \3 ', 'g')))
      || ' ' || catalogue.joined_initials(catalogue.plain(people))), 'B');
  END IF;
  RETURN document || catalogue.series_words(catalogue.plain(title), series, volume);
END $$;

-- Returns a barcode without case, punctuation and leading zeros, so that a UPC equals its EAN.
CREATE FUNCTION catalogue.barcode_key(code text) RETURNS text
LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$
  SELECT nullif(ltrim(regexp_replace(lower(code), '[^[:alnum:]]+', '', 'g'), '0'), '')
$$;

-- Returns the keys of `barcodes`. A UPC or EAN with an add-on also has the key of the main code,
-- because many scanners do not read add-ons.
CREATE FUNCTION catalogue.barcode_keys(barcodes text[]) RETURNS text[]
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE
  keys text[] := '{}';
  code text;
BEGIN
  FOREACH code IN ARRAY barcodes LOOP
    keys := keys || catalogue.barcode_key(code) || catalogue.barcode_key(
      substring(translate(code, ' -+', '') FROM '^([0-9]{13}|[0-9]{12})(?:[0-9]{2}|[0-9]{5})$'));
  END LOOP;
  RETURN array_remove(keys, NULL);
END $$;

-- Returns a key that the Cyrillic spelling of a name shares with its English, German, French, Dutch,
-- Polish and scholarly transliterations. `name` is a result of plain(), optionally after an '@'.
-- Returns NULL for a short key, which unrelated words would share.
CREATE FUNCTION catalogue.name_key(name text) RETURNS text
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE
  -- Pairs of a pattern and its replacement, in order.
  rules CONSTANT text[] := ARRAY[
    'ck|c(?![eihzs])', 'k',
    '(t?s?ch|t?[sz][hj]?|kh|c[zs]?)+|(?<=[aeiou])h(?=[aeiou])', 's',
    'ff$', 'v',
    'ph', 'f',
    'ou', 'u',
    'gu(?=[ei])', 'g',
    'i+(?=[aeou])|(?<=[gt])h', '',
    'e(?=va?$)', 'o',
    '(.)\1+', '\1',
    'e$', ''];
  key text := replace(replace(replace(ltrim(name, '@'), 'x', 'ks'), 'ю', 'u'), 'я', 'a');
BEGIN
  key := translate(key, 'wyjабвгґдеєэжзиіїйыклмнопрстуфхцчшщъь', 'viiabvggdeeessiiiiiklmnoprstufsssss');
  FOR i IN 1 .. cardinality(rules) BY 2 LOOP
    key := regexp_replace(key, rules[i], rules[i + 1], 'g');
  END LOOP;
  RETURN CASE WHEN length(key) >= 5 THEN key END;
END $$;

-- The generated columns are added again, which rewrites the table and rebuilds the indexes that use
-- plain(). Until then the view has placeholders for them, so that it keeps its privileges.
CREATE OR REPLACE VIEW catalogue.published_books AS
  SELECT book_id, isbn13, title, authors, year, language, subjects, description,
         price_minor, currency, initial_stock, revision,
         NULL::text[] AS plain_subjects, NULL::tsvector AS search,
         subtitle, contributor_names, publisher, binding, series, volume, availability, condition
  FROM catalogue.book;
ALTER TABLE catalogue.book DROP COLUMN plain_title, DROP COLUMN plain_subjects, DROP COLUMN search;
ALTER TABLE catalogue.book
  ADD COLUMN plain_title text GENERATED ALWAYS AS (catalogue.plain(title)) STORED,
  ADD COLUMN plain_subjects text[] GENERATED ALWAYS AS (catalogue.plain_each(subjects)) STORED,
  ADD COLUMN search tsvector GENERATED ALWAYS AS (catalogue.search_document(
    language, title, subtitle, other_titles, series, volume, authors, contributor_names, subjects,
    publisher, description, binding, condition, condition_note)) STORED,
  ALTER COLUMN search SET STORAGE MAIN;
CREATE OR REPLACE VIEW catalogue.published_books AS
  SELECT book_id, isbn13, title, authors, year, language, subjects, description,
         price_minor, currency, initial_stock, revision, plain_subjects, search,
         subtitle, contributor_names, publisher, binding, series, volume, availability, condition
  FROM catalogue.book;

CREATE INDEX book_by_words ON catalogue.book USING gin (search) WITH (fastupdate = off);
CREATE INDEX book_by_subject ON catalogue.book USING gin (plain_subjects) WITH (fastupdate = off);
CREATE INDEX book_by_barcode ON catalogue.book USING gin (catalogue.barcode_keys(barcodes))
  WITH (fastupdate = off) WHERE barcodes <> '{}';

REFRESH MATERIALIZED VIEW catalogue.word;
CREATE INDEX surname_by_key ON catalogue.word (catalogue.name_key(word)) WHERE word ~ '^@[^@]';
