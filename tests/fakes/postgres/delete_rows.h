#pragma once

#include <string>

namespace bookstore::postgres {

// Returns a statement that empties the comma-separated `tables` and all that reference them. On
// nearly empty tables it is much faster than TRUNCATE ... CASCADE, which replaces the file of every
// table and index. It runs delete triggers and leaves dead rows, so it does not suit tests of query
// plans.
inline std::string delete_rows_sql(const std::string& tables) {
  // Foreign keys are checked at the end of the single DELETE statement.
  return R"(DO $$ BEGIN EXECUTE (
    WITH RECURSIVE emptied (name) AS (
      SELECT unnest('{)" +
         tables + R"(}'::regclass[])
      UNION SELECT conrelid::regclass FROM pg_constraint JOIN emptied ON confrelid = name)
    SELECT 'WITH ' || string_agg(format('t%s AS (DELETE FROM %s)', name::oid, name), ', ')
           || ' SELECT' FROM emptied); END $$)";
}

}  // namespace bookstore::postgres
