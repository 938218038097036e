-- A book that is taken off sale stays in the catalogue (docs/adr/0083). Owner: src/shop/catalogue.

ALTER TABLE catalogue.book
  -- The names are in book_names.h. Shoppers see only the books that are 'on_sale'.
  ADD COLUMN status text NOT NULL DEFAULT 'on_sale',
  -- The owner has typed a field or uploaded a cover, so an import never deletes the book.
  -- protected_fields does not show this for used copies, or for fields that feeds lack.
  ADD COLUMN edited boolean NOT NULL DEFAULT false;

-- Only an upload stores an image without a URL.
UPDATE catalogue.book SET edited = true
WHERE book_id IN (SELECT book_id FROM catalogue.cover WHERE url = '' AND name IS NOT NULL);

CREATE OR REPLACE FUNCTION inventory.track_off_sale() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF NEW.status = 'on_sale' THEN
    DELETE FROM inventory.off_sale WHERE book_id = NEW.book_id;
  ELSE
    INSERT INTO inventory.off_sale VALUES (coalesce(NEW.book_id, OLD.book_id)) ON CONFLICT DO NOTHING;
  END IF;
  RETURN NULL;
END
$$;
CREATE TRIGGER track_status AFTER UPDATE OF status ON catalogue.book FOR EACH ROW
  WHEN (OLD.status <> NEW.status) EXECUTE FUNCTION inventory.track_off_sale();

CREATE OR REPLACE VIEW catalogue.published_books AS
  SELECT book_id, isbn13, title, authors, year, language, subjects, description,
         price_minor, currency, initial_stock, revision, plain_subjects, search,
         subtitle, contributor_names, publisher, binding, series, volume, availability, condition,
         plain_publisher, plain_series, work_id, stocked, on_sale_date,
         CASE WHEN stocked THEN '0' ELSE '1' END || book_id COLLATE "C" AS position, status
  FROM catalogue.book WHERE status = 'on_sale';

-- With the view's condition, the indexer still counts without reading the books.
DROP INDEX catalogue.book_stocked_first;
CREATE INDEX book_stocked_first ON catalogue.book ((CASE WHEN stocked THEN '0' ELSE '1' END || book_id COLLATE "C"))
  INCLUDE (book_id, stocked, revision) WHERE status = 'on_sale';
