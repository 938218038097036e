-- Searches use the vocabulary's indexes directly after an import, and not only after autovacuum.
-- Owner: src/shop/catalogue.

-- With the statistics of an empty vocabulary, each unknown query term is compared with every
-- surname. Each trigram lookup also reads the whole pending list of the GIN index.
CREATE OR REPLACE FUNCTION catalogue.refresh_vocabulary() RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  REFRESH MATERIALIZED VIEW CONCURRENTLY catalogue.word;
  SELECT gin_clean_pending_list('catalogue.word_by_trigram');
  ANALYZE catalogue.word;
$$;
