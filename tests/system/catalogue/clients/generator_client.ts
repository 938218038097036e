// Orders a book with OpenAPI Generator's typescript-fetch client. Arguments: URL OPERATOR_TOKEN ORDER_JSON.
import { AdminApi, BooksApi, CheckoutRequestFromJSON, Configuration, OrdersApi } from './generated';

declare const process: { argv: string[] };
const [basePath, operatorToken, body] = process.argv.slice(2);
const client = (accessToken?: string) => new Configuration({ basePath, accessToken });

const [book] = (await new BooksApi(client()).listBooks({ q: 'austen' })).items;
const checkoutRequest = { ...CheckoutRequestFromJSON(JSON.parse(body)), items: [{ bookId: book.id, quantity: 1 }] };
const placed = await new OrdersApi(client()).createCheckout({ idempotencyKey: crypto.randomUUID(), checkoutRequest });
const order = await new OrdersApi(client(placed.customerToken)).getOrder({ id: placed.id });
const viewed = await new AdminApi(client(operatorToken)).getAdminOrder({ id: placed.id });
console.log(JSON.stringify({ id: viewed.id, price: book.price.minor, total: order.totals!.items.minor }));
