// The types of the fulfilment API, and the names of its states.
import type { Schema } from '../../shared/schema';

export type Fulfilment = Schema<'Fulfilment'>;
export type Line = Schema<'FulfilmentLine'>;
export type Shipment = Schema<'FulfilmentShipment'>;
export type Refund = Schema<'FulfilmentRefund'>;

export const FULFILMENT_STATUSES: Record<Fulfilment['status'], string> = {
  unshipped: 'Not shipped', partly_shipped: 'Partly shipped', shipped: 'Shipped', canceled: 'Canceled and refunded',
};
