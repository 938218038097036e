// The pages that load on demand. They share one script, which is smaller than three, and the order page
// then needs no download after a checkout.
export { Checkout } from './checkout';
export { OrderPage } from './order';
export { Orders } from './orders';
