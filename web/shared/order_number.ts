// The number that people quote. The console's search finds it. Unlike the id, it opens no order.
export const orderNumber = (orderId: string) => orderId.slice(-8);
