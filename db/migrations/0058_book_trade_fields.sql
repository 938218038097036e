-- The fields by which the book trade describes a book. Owner: src/domain/catalogue. An empty value
-- means unknown. The names of roles, bindings, availabilities and conditions are in book_names.h.
ALTER TABLE catalogue.book
  ADD COLUMN subtitle          text   NOT NULL DEFAULT '',
  ADD COLUMN contributor_names text[] NOT NULL DEFAULT '{}',
  ADD COLUMN contributor_roles text[] NOT NULL DEFAULT '{}',  -- In the order of the names.
  ADD COLUMN publisher         text   NOT NULL DEFAULT '',
  ADD COLUMN binding           text   NOT NULL DEFAULT '',
  ADD COLUMN series            text   NOT NULL DEFAULT '',
  ADD COLUMN volume            text   NOT NULL DEFAULT '',
  ADD COLUMN other_titles      text[] NOT NULL DEFAULT '{}',
  ADD COLUMN publication_date  text   NOT NULL DEFAULT '',    -- YYYY, YYYY-MM or YYYY-MM-DD.
  ADD COLUMN availability      text   NOT NULL DEFAULT '',    -- At the supplier.
  ADD COLUMN condition         text   NOT NULL DEFAULT 'new',
  ADD COLUMN condition_note    text   NOT NULL DEFAULT '',
  ADD COLUMN barcodes          text[] NOT NULL DEFAULT '{}';

-- The indexes are partial, so books without these fields cost nothing.
CREATE INDEX book_by_publisher ON catalogue.book
  (catalogue.plain(publisher), (title COLLATE "C"), (book_id COLLATE "C")) WHERE publisher <> '';
CREATE INDEX book_by_series ON catalogue.book (catalogue.plain(series)) WHERE series <> '';
CREATE INDEX used_book_by_title ON catalogue.book ((title COLLATE "C"), (book_id COLLATE "C"))
  WHERE condition <> 'new';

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

CREATE OR REPLACE VIEW catalogue.published_books AS
  SELECT book_id, isbn13, title, authors, year, language, subjects, description,
         price_minor, currency, initial_stock, revision, plain_subjects, search,
         subtitle, contributor_names, publisher, binding, series, volume, availability, condition
  FROM catalogue.book;

-- Like the title and the price, the condition is copied, because the book may change or be deleted.
ALTER TABLE orders.order_line ADD COLUMN condition text NOT NULL DEFAULT 'new';
