-- Embeddings, purchase counts and ranking weights. Owner: src/services/suggestions. Everything except
-- the weights is derived from catalogue.published_books and orders.published_purchases.
CREATE EXTENSION IF NOT EXISTS vector;

CREATE SCHEMA suggestions;

-- One embedding per book and model, so that the old model serves queries while the embeddings of a
-- new one are computed (docs/adr/0017). A model with many rows gets its own index at run time.
CREATE TABLE suggestions.book_embedding (
  book_id        text        NOT NULL,
  model_revision text        NOT NULL,  -- embeddings of two revisions are not comparable
  book_revision  bigint      NOT NULL,  -- of the catalogue, when the text was read
  text_hash      text        NOT NULL CHECK (text_hash ~ '^[0-9a-f]{16}$'),
  embedding      vector(384) NOT NULL,  -- of length 1, so the inner product is the cosine
  embedded_at    timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (model_revision, book_id)
);

-- Each process that serves a model renews used_at. The embeddings of an unused model are deleted.
CREATE TABLE suggestions.model (
  revision      text        PRIMARY KEY,
  used_at       timestamptz NOT NULL DEFAULT now(),
  loading_until timestamptz,  -- the end of the indexing lease (docs/adr/0073)
  loading_by    text          -- its holder: 'import', or the random id of a replica
);

-- Only the owner of a table can index it, and an owner could add a trigger that runs with the
-- privileges of the next writer. Returns false, and drops nothing, during a build.
CREATE FUNCTION suggestions.drop_vector_index(name text) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF name !~ '^book_near_[0-9a-f]{16}$' THEN RAISE EXCEPTION 'not a vector index: %', name; END IF;
  IF EXISTS (SELECT FROM pg_stat_progress_create_index
             WHERE datname = current_database() AND relid = 'suggestions.book_embedding'::regclass)
  THEN
    RETURN false;
  END IF;
  EXECUTE format('DROP INDEX IF EXISTS suggestions.%I', name);
  RETURN true;
END
$$;

-- A function cannot build concurrently, so writers of embeddings wait. Readers do not.
CREATE FUNCTION suggestions.create_vector_index(name text, revision text, links bigint,
                                                ef_construction bigint) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, public, pg_temp AS $$
BEGIN
  IF name !~ '^book_near_[0-9a-f]{16}$' THEN RAISE EXCEPTION 'not a vector index: %', name; END IF;
  EXECUTE format('CREATE INDEX %I ON suggestions.book_embedding '
    'USING hnsw ((embedding::halfvec(384)) halfvec_ip_ops) WITH (m = %s, ef_construction = %s) '
    'WHERE model_revision = %L', name, links, ef_construction, revision);
END
$$;

-- Purchase counts (docs/adr/0019).

-- The last counted order, by (completed_transaction, order_id). The counting transaction locks it.
CREATE TABLE suggestions.purchase_cursor (
  only_row    boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  transaction bigint NOT NULL,
  order_id    text   NOT NULL
);
INSERT INTO suggestions.purchase_cursor (transaction, order_id) VALUES (-1, '');

-- Maps customer ids and hexadecimal HMACs of e-mail addresses to buyers. A buyer is named after the
-- first order, and is new only if neither name is known.
CREATE TABLE suggestions.buyer_name (
  name  text PRIMARY KEY,
  buyer text NOT NULL
);
CREATE INDEX buyer_name_by_buyer ON suggestions.buyer_name (buyer);

-- The first order of each book by a buyer. A purchase history is read by customer_id only.
CREATE TABLE suggestions.purchase (
  buyer       text   NOT NULL,
  book_id     text   NOT NULL,
  customer_id text   NOT NULL,
  order_id    text   NOT NULL,
  PRIMARY KEY (buyer, book_id, customer_id)
);
-- The primary key already finds the purchases of a buyer's first order.
CREATE INDEX purchase_by_later_order ON suggestions.purchase (order_id) WHERE order_id <> buyer;

-- The distinct buyers of each book, and its sales with three rates of decay (ranking/demand.h).
CREATE TABLE suggestions.book_buyers (
  book_id      text   PRIMARY KEY,
  buyers       bigint NOT NULL CHECK (buyers > 0),
  demand       float8 NOT NULL,
  short_demand float8 NOT NULL DEFAULT 0,  -- 0 means no recent purchase
  long_demand  float8 NOT NULL DEFAULT 0
);
CREATE INDEX book_buyers_by_demand ON suggestions.book_buyers (demand);

-- The distinct buyers of each pair of books.
CREATE TABLE suggestions.pair_buyers (
  book_id  text   COLLATE "C" NOT NULL,
  other_id text   COLLATE "C" NOT NULL,
  buyers   bigint NOT NULL CHECK (buyers > 0),
  PRIMARY KEY (book_id, other_id),
  CHECK (book_id < other_id)
);

-- The strength of a pair. co_purchase.h has the same function, and a test compares them.
CREATE FUNCTION suggestions.co_purchase_score(
    pair bigint, book bigint, neighbour bigint, shrinkage float8, damping float8) RETURNS float8
LANGUAGE sql IMMUTABLE AS $$
  SELECT pair / sqrt(book::float8 * neighbour) * pair / (pair + shrinkage)
         / power(neighbour::float8, damping)
$$;

-- Each book's best pairs that have enough buyers to be shown. `score` dates from the last time that
-- the pair was counted or checked.
CREATE TABLE suggestions.neighbour (
  book_id      text   NOT NULL,
  neighbour_id text   NOT NULL,
  buyers       bigint NOT NULL,
  score        float8 NOT NULL,
  PRIMARY KEY (book_id, neighbour_id)
);

-- Deletes the purchases of `order_ids` and the pseudonyms `names`. Must be called in the transaction
-- that anonymises the orders. The counts per book and per pair identify no buyer and are kept.
CREATE FUNCTION suggestions.forget_purchases(order_ids text[], names text[]) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  -- Waits for a batch that is being counted. A later batch sees that the orders are anonymised.
  PERFORM FROM suggestions.purchase_cursor FOR UPDATE;
  DELETE FROM suggestions.purchase WHERE buyer = ANY (order_ids) AND order_id = buyer;
  DELETE FROM suggestions.purchase WHERE order_id = ANY (order_ids) AND order_id <> buyer;
  DELETE FROM suggestions.buyer_name WHERE name = ANY (names);
  -- A buyer is named after the first order, which would link that order to the buyer's later ones.
  WITH renamed AS MATERIALIZED (
    SELECT old, gen_random_uuid()::text AS new FROM unnest(order_ids) AS old),
  purchases AS (
    UPDATE suggestions.purchase SET buyer = renamed.new FROM renamed
    WHERE buyer = renamed.old AND buyer = ANY (order_ids))
  UPDATE suggestions.buyer_name SET buyer = renamed.new FROM renamed
  WHERE buyer = renamed.old AND buyer = ANY (order_ids);
END
$$;

-- Ranking.

-- The weights that `suggestions fit` or `suggestions weights import` stored, in the format of a
-- weights file. Without a row, the defaults apply.
CREATE TABLE suggestions.ranking_weights (
  only_row  boolean     PRIMARY KEY DEFAULT true CHECK (only_row),
  document  text        NOT NULL CHECK (octet_length(document) <= 65536),
  source    text        NOT NULL CHECK (source IN ('fit', 'import')),
  stored_at timestamptz NOT NULL DEFAULT now() CHECK (isfinite(stored_at))
);

-- Returns the stock of a book, or no row if it may not be suggested. The function is inlined, and
-- NOT IN is one hash lookup. OFFSET 0 rules out a join that reads the stock of the whole catalogue.
CREATE FUNCTION suggestions.suggestible_stock(id text) RETURNS TABLE (free bigint)
LANGUAGE sql STABLE AS $$
  SELECT free FROM inventory.published_stock
  WHERE book_id = id AND free > 0
    AND book_id NOT IN (SELECT book_id FROM catalogue.published_exclusions)
    AND book_id NOT IN (SELECT book_id FROM catalogue.published_books
                        WHERE stocked AND on_sale_date > (SELECT catalogue.today()))
  OFFSET 0
$$;

-- For the orchestrator's search and bestsellers. A higher demand means more recent buyers.
CREATE VIEW suggestions.published_demand AS
  SELECT book_id, demand FROM suggestions.book_buyers;
