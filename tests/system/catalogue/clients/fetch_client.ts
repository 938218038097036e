// Orders a book with openapi-fetch and the types from openapi-typescript. Arguments: URL OPERATOR_TOKEN ORDER_JSON.
import createClient from 'openapi-fetch';
import type { components, paths } from './generated';

declare const process: { argv: string[] };
const [baseUrl, operatorToken, body] = process.argv.slice(2);
const client = (token?: string) =>
  createClient<paths>({ baseUrl, headers: token ? { Authorization: `Bearer ${token}` } : {} });

const found = await client().GET('/v1/books', { params: { query: { q: 'austen' } } });
const book = found.data!.items[0];
const request: components['schemas']['CheckoutRequest'] = {
  ...JSON.parse(body),
  items: [{ book_id: book.id, quantity: 1 }],
};
const placed = await client().POST('/v1/checkout', {
  params: { header: { 'Idempotency-Key': crypto.randomUUID() } },
  body: request,
});
const params = { path: { id: placed.data!.id } };
const order = await client(placed.data!.customer_token).GET('/v1/orders/{id}', { params });
const viewed = await client(operatorToken).GET('/admin/v1/orders/{id}', { params });
console.log(JSON.stringify({ id: viewed.data!.id, price: book.price.minor, total: order.data!.totals!.items.minor }));
