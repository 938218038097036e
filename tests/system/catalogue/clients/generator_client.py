"""Orders a book with OpenAPI Generator's Python client. Arguments: URL OPERATOR_TOKEN ORDER_JSON."""

import json
import sys
import uuid

from openapi_client import AdminApi, ApiClient, BooksApi, CheckoutRequest, Configuration, OrdersApi

url, operator_token, body = sys.argv[1:]


def client(token=None):
    return ApiClient(Configuration(host=url, access_token=token))


books = BooksApi(client())
book = books.get_book(books.list_books(q="austen").items[0].id)
request = CheckoutRequest.from_json(body)
request.items[0].book_id = book.id
placed = OrdersApi(client()).create_checkout(str(uuid.uuid4()), request)
order = OrdersApi(client(placed.customer_token)).get_order(placed.id)
viewed = AdminApi(client(operator_token)).get_admin_order(placed.id)
print(json.dumps({"id": viewed.id, "price": book.price.minor, "total": order.totals.items.minor}))
