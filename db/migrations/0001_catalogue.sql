-- Books, their search index and their covers. Owner: src/shop/catalogue/catalogue.
--
-- A transaction that changes a book sends NOTIFY catalogue_changed with the highest revision.
CREATE EXTENSION IF NOT EXISTS unaccent;
CREATE EXTENSION IF NOT EXISTS pg_trgm;
CREATE EXTENSION IF NOT EXISTS fuzzystrmatch;

CREATE SCHEMA catalogue;

-- Text normalisation (docs/search.md). Functions that run for every book use PL/pgSQL where its
-- cached plans make an import faster.

-- Removes accents, case and punctuation, and leaves one space between words. "C++" and "C#" stay
-- distinct. Both books and search queries are normalised with it.
CREATE FUNCTION catalogue.plain(value text) RETURNS text
LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$
  SELECT btrim(regexp_replace(
    regexp_replace(
      replace(replace(lower(public.unaccent('public.unaccent'::regdictionary,
                                            normalize(value, NFKC))), 'ς', 'σ'), '++', 'pp'),
      '\m([a-z])#', '\1sharp ', 'g'),
    '[\u0001-\u002f\u003a-\u0040\u005b-\u0060\u007b-\u00bf\u2000-\u206f\u3000-\u303f\u30fb]+',
    ' ', 'g'))
$$;

CREATE FUNCTION catalogue.plain_each(items text[]) RETURNS text[]
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
BEGIN
  FOR i IN 1 .. cardinality(items) LOOP items[i] := catalogue.plain(items[i]); END LOOP;
  RETURN items;
END $$;

-- Like plain(), but keeps the punctuation, which the parser of series titles needs.
CREATE FUNCTION catalogue.fold(value text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
  SELECT CASE WHEN octet_length(value) = length(value) THEN lower(value COLLATE "C") COLLATE "default"
    ELSE replace(lower(public.unaccent('public.unaccent'::regdictionary, normalize(value, NFKC))),
                 'ς', 'σ') END
$$;

-- Returns the stemming configuration of a language code, or `simple` if PostgreSQL has none.
CREATE FUNCTION catalogue.text_configuration(language text) RETURNS regconfig
LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$
  SELECT CASE language
    WHEN 'ar' THEN 'pg_catalog.arabic'     WHEN 'ca' THEN 'pg_catalog.catalan'
    WHEN 'da' THEN 'pg_catalog.danish'     WHEN 'de' THEN 'pg_catalog.german'
    WHEN 'el' THEN 'pg_catalog.greek'      WHEN 'en' THEN 'pg_catalog.english'
    WHEN 'es' THEN 'pg_catalog.spanish'    WHEN 'eu' THEN 'pg_catalog.basque'
    WHEN 'fi' THEN 'pg_catalog.finnish'    WHEN 'fr' THEN 'pg_catalog.french'
    WHEN 'ga' THEN 'pg_catalog.irish'      WHEN 'hi' THEN 'pg_catalog.hindi'
    WHEN 'hu' THEN 'pg_catalog.hungarian'  WHEN 'hy' THEN 'pg_catalog.armenian'
    WHEN 'id' THEN 'pg_catalog.indonesian' WHEN 'it' THEN 'pg_catalog.italian'
    WHEN 'lt' THEN 'pg_catalog.lithuanian' WHEN 'ne' THEN 'pg_catalog.nepali'
    WHEN 'nl' THEN 'pg_catalog.dutch'      WHEN 'no' THEN 'pg_catalog.norwegian'
    WHEN 'pt' THEN 'pg_catalog.portuguese' WHEN 'ro' THEN 'pg_catalog.romanian'
    WHEN 'ru' THEN 'pg_catalog.russian'    WHEN 'sr' THEN 'pg_catalog.serbian'
    WHEN 'sv' THEN 'pg_catalog.swedish'    WHEN 'ta' THEN 'pg_catalog.tamil'
    WHEN 'tr' THEN 'pg_catalog.turkish'    WHEN 'yi' THEN 'pg_catalog.yiddish'
    ELSE 'pg_catalog.simple' END::regconfig
$$;

-- Splits scripts without spaces (Thai, Lao, Burmese, Khmer, kana and Han) into bigrams, so that a
-- part of a title matches. The first and last characters are also words, for one-character queries.
-- The argument is a result of plain().
CREATE FUNCTION catalogue.pairs(plain text) RETURNS text
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE
  unspaced CONSTANT text := '[\u0e00-\u0eff\u1000-\u109f\u1780-\u17ff\u3041-\u30ff\u3400-\u4dbf'
    '\u4e00-\u9fff\uf900-\ufaff\U00020000-\U0003ffff]';
BEGIN
  IF plain !~ '[\u0e00-\U0003ffff]{2}' OR plain !~ (unspaced || '{2}') THEN RETURN plain; END IF;
  RETURN regexp_replace(plain, '(' || unspaced || '{2})', ' \1 ', 'g') || ' ' ||
    regexp_replace(regexp_replace(plain, '(' || unspaced || ')(' || unspaced || '+)', '\1 \2', 'g'),
                   '(' || unspaced || '{2})', ' \1 ', 'g');
END $$;

-- Returns the words of a search query. Single characters are dropped if there are bigrams.
CREATE FUNCTION catalogue.query_words(query text) RETURNS tsvector
LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$
  SELECT to_tsvector('pg_catalog.simple', CASE WHEN paired = plain THEN plain ELSE
    regexp_replace(paired, '(^| )[^ -~](?= |$)', ' ', 'g') END)
  FROM (SELECT plain, catalogue.pairs(plain) AS paired
        FROM (SELECT catalogue.plain(query) AS plain OFFSET 0) normalised OFFSET 0) split
$$;

-- Converts "j r r tolkien" to "jrr tolkien".
CREATE FUNCTION catalogue.joined_initials(plain text) RETURNS text
LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$
  SELECT regexp_replace(plain, '\m(\w) (?=\w\M)', '\1', 'g')
$$;

-- Returns a query for book.search that matches all words of a person's name, in any order.
CREATE FUNCTION catalogue.by_author(name text) RETURNS tsquery
LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$
  SELECT coalesce(string_agg(quote_literal(word) || ':B', ' & '), '')::tsquery
  FROM unnest(tsvector_to_array(catalogue.query_words(name))) AS word
$$;

-- Returns true if a single one of `names` matches `wanted`, a result of catalogue.by_author(). The
-- search vector alone would also match a given name and a surname of two different people.
CREATE FUNCTION catalogue.one_name_matches(names text[], wanted tsquery) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE
  name text;
BEGIN
  FOREACH name IN ARRAY catalogue.plain_each(names) LOOP
    IF setweight(to_tsvector('pg_catalog.simple', catalogue.pairs(name) || ' ' ||
                             catalogue.joined_initials(name)), 'B') @@ wanted THEN
      RETURN true;
    END IF;
  END LOOP;
  RETURN false;
END $$;

-- Returns each author's surname and its stem with the prefix '@', which lets a search for "king"
-- rank that author's books first.
CREATE FUNCTION catalogue.surnames(authors text[]) RETURNS text[]
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE
  surnames text[] := '{}';
  surname text;
BEGIN
  FOR i IN 1 .. cardinality(authors) LOOP
    surname := (regexp_match(catalogue.plain(authors[i]), '(\S+)(?: (?:jr|sr|ii|iii|iv))?$'))[1];
    CONTINUE WHEN surname IS NULL;
    surnames := surnames || ('@' || surname);
    surname := (ts_lexize('pg_catalog.english_stem', surname))[1];
    IF surname <> '' THEN surnames := surnames || ('@' || surname); END IF;
  END LOOP;
  RETURN surnames;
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

-- The sort key of a volume: single volumes by number, then sets, then books without a number.
CREATE FUNCTION catalogue.volume_order(volume text) RETURNS numeric
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
  SELECT coalesce(
    replace(substring(volume FROM '[0-9]{1,8}(?:[.,][0-9]+)?'), ',', '.')::numeric
      + CASE WHEN volume ~ '[0-9] ?[-\u2013] ?[0-9]' THEN 1e8 ELSE 0 END,
    array_position('{I,II,III,IV,V,VI,VII,VIII,IX,X,XI,XII,XIII,XIV,XV,XVI,XVII,XVIII,XIX,XX}',
                   upper(volume)),
    1e9)
$$;

-- The sort key of a title: its plain() form without a leading article of the book's language.
CREATE FUNCTION catalogue.sort_title(title text, language text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
  SELECT regexp_replace(catalogue.plain(title), CASE language
    WHEN 'en' THEN '^(the|an?) '              WHEN 'und' THEN '^(the|an?) '
    WHEN 'de' THEN '^(the|der|die|das|eine?) ' WHEN 'fr' THEN '^(the|les?|la?|une?) '
    WHEN 'es' THEN '^(the|el|las?|los|una?) '  WHEN 'it' THEN '^(the|il?|l[aeo]?|gli|un[ao]?) '
    WHEN 'nl' THEN '^(the|de|het|een) '        WHEN 'pt' THEN '^(the|[ao]s?|uma?) '
    ELSE '^the ' END, '')
$$;

-- Returns a query for book.search that every book with all `phrases` matches. It is not sufficient,
-- because descriptions are indexed by their stems and adjacent positions may be in two fields.
CREATE FUNCTION catalogue.phrase_query(phrases text[]) RETURNS tsquery
LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$
  SELECT string_agg('(' || nullif(CASE WHEN catalogue.pairs(phrase) = phrase
    THEN phraseto_tsquery('pg_catalog.simple', phrase) || phraseto_tsquery('pg_catalog.english', phrase)
    ELSE plainto_tsquery('pg_catalog.simple', array_to_string(tsvector_to_array(catalogue.query_words(phrase)), ' '))
    END::text, '') || ')', ' & ')::tsquery
  FROM unnest(catalogue.plain_each(phrases)) AS phrase
$$;

-- Returns true if each of `phrases`, results of plain(), occurs as whole words in one of `fields`.
CREATE FUNCTION catalogue.has_phrases(fields text[], phrases text[]) RETURNS boolean
LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE COST 1000 AS $$
  SELECT bool_and(phrase = '' OR EXISTS (
    SELECT FROM unnest(fields) AS field
    WHERE strpos(' ' || catalogue.plain(field) || ' ',
                 CASE WHEN catalogue.pairs(phrase) = phrase THEN ' ' || phrase || ' ' ELSE phrase END) > 0))
  FROM unnest(phrases) AS phrase
$$;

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

-- Builds the weighted lexemes for the next function. Descriptions are also stemmed as English,
-- because many shops describe foreign books in English.
CREATE FUNCTION catalogue.search_document(language text, title text, authors text[],
                                                     subjects text[], description text)
RETURNS tsvector
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE
  stems CONSTANT regconfig := catalogue.text_configuration(language);
  names CONSTANT text := catalogue.plain(array_to_string(authors, ' '));
  title_words CONSTANT text := catalogue.pairs(catalogue.plain(title));
  subject_words CONSTANT text := catalogue.pairs(catalogue.plain(array_to_string(subjects, ' ')));
  description_words CONSTANT text := catalogue.pairs(catalogue.plain(description));
BEGIN
  RETURN setweight(to_tsvector('pg_catalog.simple', title_words), 'A')
      || setweight(to_tsvector(stems, title_words), 'A')
      || setweight(to_tsvector('pg_catalog.simple', catalogue.pairs(names)), 'B')
      || setweight(to_tsvector('pg_catalog.simple', catalogue.joined_initials(names)), 'B')
      || setweight(to_tsvector('pg_catalog.simple', subject_words), 'C')
      || setweight(to_tsvector('pg_catalog.english', subject_words), 'C')
      || setweight(to_tsvector('pg_catalog.english', description_words), 'D')
      || CASE stems WHEN 'pg_catalog.english'::regconfig THEN ''::tsvector
           ELSE setweight(to_tsvector(stems, description_words), 'D') END
      || array_to_tsvector(catalogue.surnames(authors));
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

-- Books.

-- The current offset of the shop's time zone, which the orchestrator copies from the shop settings.
-- A name would not do, because PostgreSQL may know other zones than ICU. No row means UTC.
CREATE TABLE catalogue.utc_offset (
  only_row  boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  offset_ms integer NOT NULL
);

CREATE VIEW catalogue.published_today AS
  SELECT (now() AT TIME ZONE 'UTC' + coalesce(min(offset_ms), 0) * interval '1 ms')::date AS today
  FROM catalogue.utc_offset;

-- Returns the date in the shop's time zone. Write (SELECT catalogue.today()) to call it once per
-- statement instead of once per row.
CREATE FUNCTION catalogue.today() RETURNS date
LANGUAGE plpgsql STABLE PARALLEL SAFE AS $$
BEGIN
  RETURN (SELECT today FROM catalogue.published_today);
END $$;

-- Returns the first day of YYYY, YYYY-MM or YYYY-MM-DD, or NULL for other text. It never fails.
CREATE FUNCTION catalogue.first_day(period text) RETURNS date
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
  SELECT CASE WHEN period ~ '^[1-9][0-9]{3}(-(0[1-9]|1[0-2])(-[0-3][0-9])?)?$' THEN
    make_date(left(period, 4)::integer, substr(period || '-01', 6, 2)::integer, 1)
      + (substr(period || '-01-01', 9, 2)::integer - 1) END
$$;

-- Advances with every change of a book, so one index scan finds the changes since a revision.
CREATE SEQUENCE catalogue.book_revision;

-- An empty value means unknown. The names of roles, bindings, availabilities and conditions are in
-- book_names.h.
CREATE TABLE catalogue.book (
  book_id           text   PRIMARY KEY CHECK (book_id ~ '^[A-Za-z0-9_.-]{1,64}$'),
  isbn13            text   CHECK (isbn13 ~ '^97[89][0-9]{10}$'),
  title             text   NOT NULL CHECK (title <> ''),
  authors           text[] NOT NULL,
  year              integer,  -- of the first publication; negative for BCE
  language          text   NOT NULL CHECK (language <> ''),
  subjects          text[] NOT NULL,
  description       text   NOT NULL,
  price_minor       bigint NOT NULL CHECK (price_minor > 0),
  currency          text   NOT NULL CHECK (currency ~ '^[A-Z]{3}$'),
  initial_stock     bigint NOT NULL CHECK (initial_stock >= 0),  -- as imported; see inventory.stock
  revision          bigint NOT NULL,
  updated_at        timestamptz NOT NULL DEFAULT now(),
  subtitle          text   NOT NULL DEFAULT '',
  contributor_names text[] NOT NULL DEFAULT '{}',
  contributor_roles text[] NOT NULL DEFAULT '{}',  -- in the order of the names
  publisher         text   NOT NULL DEFAULT '',
  binding           text   NOT NULL DEFAULT '',
  series            text   NOT NULL DEFAULT '',
  volume            text   NOT NULL DEFAULT '',
  other_titles      text[] NOT NULL DEFAULT '{}',
  publication_date  text   NOT NULL DEFAULT '',  -- YYYY, YYYY-MM or YYYY-MM-DD
  availability      text   NOT NULL DEFAULT '',  -- at the supplier
  condition         text   NOT NULL DEFAULT 'new',
  condition_note    text   NOT NULL DEFAULT '',
  barcodes          text[] NOT NULL DEFAULT '{}',
  edition           text   NOT NULL DEFAULT '',
  page_count        integer CHECK (page_count >= 1),
  shelf_location    text   NOT NULL DEFAULT '',  -- never shown to shoppers
  sales_rank        integer CHECK (sales_rank >= 1),  -- 1 sells best
  staff_pick        boolean NOT NULL DEFAULT false,
  embargo_date      date,
  protected_fields  text[] NOT NULL DEFAULT '{}',  -- which feeds do not change (docs/adr/0130)
  -- The book cannot be bought while this is after catalogue.today().
  on_sale_date      date   GENERATED ALWAYS AS (coalesce(embargo_date,
    CASE availability WHEN 'forthcoming' THEN catalogue.first_day(publication_date) END)) STORED,
  plain_title       text   GENERATED ALWAYS AS (catalogue.plain(title)) STORED,
  sort_title        text   COLLATE "C" GENERATED ALWAYS AS (catalogue.sort_title(title, language)) STORED,
  plain_publisher   text   GENERATED ALWAYS AS (catalogue.plain(publisher)) STORED,
  plain_series      text   GENERATED ALWAYS AS (catalogue.plain(series)) STORED,
  work_keys         bigint[] NOT NULL DEFAULT '{}',  -- see work.h
  work_id           text,  -- NULL for the only offer of its work
  stocked           boolean NOT NULL DEFAULT false,  -- has had copies; see inventory.mark_stocked()
  plain_subjects    text[] GENERATED ALWAYS AS (catalogue.plain_each(subjects)) STORED,
  search            tsvector GENERATED ALWAYS AS (catalogue.search_document(
    language, title, subtitle, other_titles, series, volume, authors, contributor_names, subjects,
    publisher, description, binding, condition, condition_note)) STORED
);
-- Ranking reads this column of every candidate, so other columns move to the TOAST table first.
ALTER TABLE catalogue.book ALTER COLUMN search SET STORAGE MAIN;

-- Lists (docs/adr/0132). The "C" collation keeps the order independent of the collation library.
-- Each order has an index with its tie-breakers, because thousands of books share a price or year.
CREATE UNIQUE INDEX book_by_title ON catalogue.book (sort_title, (book_id COLLATE "C"));
CREATE INDEX book_by_price ON catalogue.book (price_minor, sort_title);
CREATE INDEX book_by_price_down ON catalogue.book (price_minor DESC, sort_title);
CREATE INDEX book_by_year ON catalogue.book (coalesce(year, 9999), sort_title);
CREATE INDEX book_by_year_down ON catalogue.book (coalesce(year, -9999) DESC, sort_title);
CREATE INDEX used_book_by_title ON catalogue.book (sort_title) WHERE condition <> 'new';
CREATE INDEX stocked_by_title ON catalogue.book (sort_title) WHERE stocked;
CREATE INDEX stocked_by_price ON catalogue.book (price_minor, sort_title) WHERE stocked;
CREATE INDEX stocked_by_year_down ON catalogue.book (coalesce(year, -9999) DESC, sort_title) WHERE stocked;
CREATE INDEX stocked_by_subject ON catalogue.book USING gin (plain_subjects) WITH (fastupdate = off) WHERE stocked;
CREATE INDEX stocked_by_language ON catalogue.book (language, price_minor) WHERE stocked;
CREATE INDEX stocked_by_sales_rank ON catalogue.book (sales_rank) WHERE stocked AND sales_rank IS NOT NULL;
CREATE INDEX stocked_by_sale_date ON catalogue.book (on_sale_date) WHERE stocked AND on_sale_date IS NOT NULL;
CREATE INDEX staff_pick_by_change ON catalogue.book (updated_at) WHERE staff_pick;
CREATE INDEX book_by_work ON catalogue.book (work_id) WHERE work_id IS NOT NULL;
CREATE INDEX book_by_work_key ON catalogue.book USING gin (work_keys) WITH (fastupdate = off);
-- The order of embedding. The included columns let the indexer count without reading the books.
CREATE INDEX book_stocked_first ON catalogue.book ((CASE WHEN stocked THEN '0' ELSE '1' END || book_id COLLATE "C"))
  INCLUDE (book_id, stocked, revision);
CREATE INDEX book_by_revision ON catalogue.book (revision);
-- Search and its filters.
CREATE INDEX book_by_words ON catalogue.book USING gin (search) WITH (fastupdate = off);
CREATE INDEX book_by_subject ON catalogue.book USING gin (plain_subjects) WITH (fastupdate = off);
CREATE INDEX book_by_author ON catalogue.book USING gin (authors) WITH (fastupdate = off);
CREATE INDEX book_by_language ON catalogue.book (language, sort_title);
CREATE INDEX book_by_title_prefix ON catalogue.book ((plain_title COLLATE "C"));
CREATE INDEX book_by_form ON catalogue.book (binding, availability, condition);
CREATE INDEX book_by_publisher ON catalogue.book (plain_publisher) WHERE plain_publisher <> '';
CREATE INDEX book_by_series ON catalogue.book (plain_series) WHERE plain_series <> '';
CREATE INDEX book_by_isbn13 ON catalogue.book (isbn13) WHERE isbn13 IS NOT NULL;
CREATE INDEX book_by_barcode ON catalogue.book USING gin (catalogue.barcode_keys(barcodes))
  WITH (fastupdate = off) WHERE barcodes <> '{}';

-- The vocabulary, for word frequencies and spelling correction. The empty word counts all books.
-- It is refreshed after each import; a search also finds words that are not in it yet.
CREATE MATERIALIZED VIEW catalogue.word AS
  SELECT word, ndoc AS books,
         CASE WHEN word ~ '^[a-z]{3,}$' THEN public.dmetaphone(word) END AS sound
  FROM ts_stat('SELECT search FROM catalogue.book') WHERE word <> ''
  UNION ALL SELECT '', count(*)::integer, NULL FROM catalogue.book;
CREATE UNIQUE INDEX word_by_word ON catalogue.word (word COLLATE "C");
CREATE INDEX word_by_trigram ON catalogue.word USING gin (word public.gin_trgm_ops)
  WHERE word !~ '^@';
CREATE INDEX word_by_sound ON catalogue.word (sound) WHERE sound IS NOT NULL;
CREATE INDEX surname_by_key ON catalogue.word (catalogue.name_key(word)) WHERE word ~ '^@[^@]';

-- Only the owner of a materialized view may refresh it.
CREATE FUNCTION catalogue.refresh_vocabulary() RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  REFRESH MATERIALIZED VIEW CONCURRENTLY catalogue.word
$$;

-- The importer writes the URL, and the cover fetcher downloads the image (docs/adr/0042).
CREATE TABLE catalogue.cover (
  book_id      text PRIMARY KEY,
  url          text NOT NULL,  -- may be empty if the image was uploaded
  next_try_at  timestamptz DEFAULT now(),  -- NULL after a download or a permanent failure
  tries        integer NOT NULL DEFAULT 0,
  -- The last image, which may be an upload or from an earlier URL. Its name is a hash of its bytes.
  name         text CHECK (name ~ '^[0-9a-f]{32}$'),
  content_type text,
  width        integer,
  height       integer,
  bytes        bytea,
  CHECK ((name IS NULL) = (bytes IS NULL))
);
ALTER TABLE catalogue.cover ALTER COLUMN bytes SET STORAGE EXTERNAL;  -- already compressed
CREATE INDEX cover_to_fetch ON catalogue.cover (next_try_at) WHERE next_try_at IS NOT NULL;
CREATE INDEX cover_by_name ON catalogue.cover (name) WHERE name IS NOT NULL;

-- Books that the owner has excluded from all suggestions. There is no foreign key, so that an
-- exclusion still applies after its book has been deleted and imported again.
CREATE TABLE catalogue.suggestion_exclusion (
  book_id     text        PRIMARY KEY CHECK (book_id ~ '^[A-Za-z0-9_.-]{1,64}$'),
  excluded_at timestamptz NOT NULL DEFAULT now()
);

-- Has a row once the shop has started in Stripe's live mode. The sample books were withdrawn then,
-- and are not loaded again (docs/adr/0103).
CREATE TABLE catalogue.live_mode (
  only_row   boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  started_at timestamptz NOT NULL DEFAULT now()
);

-- Views for the suggestions service.

CREATE VIEW catalogue.published_books AS
  SELECT book_id, isbn13, title, authors, year, language, subjects, description,
         price_minor, currency, initial_stock, revision, plain_subjects, search,
         subtitle, contributor_names, publisher, binding, series, volume, availability, condition,
         plain_publisher, plain_series, work_id, stocked, on_sale_date,
         CASE WHEN stocked THEN '0' ELSE '1' END || book_id COLLATE "C" AS position
  FROM catalogue.book;

CREATE VIEW catalogue.published_exclusions AS
  SELECT book_id FROM catalogue.suggestion_exclusion;
