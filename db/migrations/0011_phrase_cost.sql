-- Returns true if each of `phrases`, results of plain(), occurs as whole words in one of `fields`.
-- Normalising a field is the costly step, so it is done at most once for any number of phrases.
CREATE OR REPLACE FUNCTION catalogue.has_phrases(fields text[], phrases text[]) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE COST 1000 AS $$
DECLARE
  missing text[] := array_remove(phrases, '');
  field text;
  phrase text;
BEGIN
  FOREACH field IN ARRAY fields LOOP
    EXIT WHEN missing = '{}';
    field := ' ' || catalogue.plain(field) || ' ';
    FOREACH phrase IN ARRAY missing LOOP
      IF strpos(field, phrase) > 0
          AND (strpos(field, ' ' || phrase || ' ') > 0 OR catalogue.pairs(phrase) <> phrase) THEN
        missing := array_remove(missing, phrase);
      END IF;
    END LOOP;
  END LOOP;
  RETURN missing = '{}';
END $$;
