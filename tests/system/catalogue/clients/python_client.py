"""Orders a book with a client from openapi-python-client. Arguments: URL OPERATOR_TOKEN ORDER_JSON."""

import json
import sys
import uuid

from bookstore_client import AuthenticatedClient, Client
from bookstore_client.api.admin import get_admin_order
from bookstore_client.api.books import get_book, list_books
from bookstore_client.api.orders import create_checkout, get_order
from bookstore_client.models import CheckoutRequest

url, operator_token, body = sys.argv[1:]
shop = Client(url)
book = get_book.sync(list_books.sync(client=shop, q="austen").items[0].id, client=shop)
request = CheckoutRequest.from_dict(json.loads(body))
request.items[0].book_id = book.id
placed = create_checkout.sync(client=shop, body=request, idempotency_key=str(uuid.uuid4()))
order = get_order.sync(placed.id, client=AuthenticatedClient(url, placed.customer_token))
viewed = get_admin_order.sync(placed.id, client=AuthenticatedClient(url, operator_token))
print(json.dumps({"id": viewed.id, "price": book.price.minor, "total": order.totals.items.minor}))
