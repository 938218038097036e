#include "spreadsheet/test_workbook.h"

#include <zip.h>

#include "base/check.h"

namespace bookstore::spreadsheet {

Parts workbook_parts(const std::string& rows, const std::string& strings,
                     const std::string& styles) {
  return {
      {"xl/workbook.xml", "<workbook><sheets><sheet name='Books' r:id='one'/></sheets></workbook>"},
      {"xl/_rels/workbook.xml.rels",
       "<Relationships><Relationship Id='one' Type='relationships/worksheet' "
       "Target='worksheets/books.xml'/></Relationships>"},
      {"xl/worksheets/books.xml", "<worksheet><sheetData>" + rows + "</sheetData></worksheet>"},
      {"xl/sharedStrings.xml", "<sst>" + strings + "</sst>"},
      {"xl/styles.xml", "<styleSheet>" + styles + "</styleSheet>"}};
}

std::string zip_parts(const Parts& parts, bool compress) {
  zip_source_t* buffer = zip_source_buffer_create(nullptr, 0, 0, nullptr);
  zip_source_keep(buffer);
  zip_t* archive = zip_open_from_source(buffer, ZIP_TRUNCATE, nullptr);
  BOOKSTORE_CHECK(archive != nullptr);
  for (const auto& [name, content] : parts) {
    const zip_int64_t index = zip_file_add(
        archive, name.c_str(), zip_source_buffer(archive, content.data(), content.size(), 0), 0);
    BOOKSTORE_CHECK(index >= 0);
    if (!compress) zip_set_file_compression(archive, static_cast<uint64_t>(index), ZIP_CM_STORE, 0);
  }
  zip_stat_t status;
  BOOKSTORE_CHECK(zip_close(archive) == 0 && zip_source_stat(buffer, &status) == 0 &&
                  zip_source_open(buffer) == 0);
  std::string file(status.size, '\0');
  zip_source_read(buffer, file.data(), file.size());
  zip_source_close(buffer);
  zip_source_free(buffer);
  return file;
}

}  // namespace bookstore::spreadsheet
