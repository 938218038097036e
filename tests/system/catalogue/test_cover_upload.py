"""A cover upload is atomic."""

from support.database import sql
from support.interrupted_write import crash_after_write
from support.paths import ROOT
from support.shop_client import admin_token, request

IMAGE = (ROOT / "docs/images/console-order.png").read_bytes()
STORED = """SELECT length(bytes), protected_fields, book.revision
            FROM catalogue.book LEFT JOIN catalogue.cover USING (book_id) WHERE book_id = 'bk_0001'"""


def test_upload_that_crashes_changes_nothing_and_can_be_repeated(shop):
    def upload():
        return request(
            shop,
            "POST",
            "/admin/v1/books/bk_0001/cover",
            IMAGE,
            {"Content-Type": "application/octet-stream"},
            admin_token(shop),
        )

    before = sql(shop, STORED)
    crash_after_write(shop, "catalogue.cover", upload)
    assert sql(shop, STORED) == before
    assert upload().status == 204
    assert sql(shop, STORED).startswith(f"{len(IMAGE)}|{{cover_url}}|")
