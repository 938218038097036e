// The types of the fulfilment API.
import type { Schema } from '../../shared/schema';

export type Fulfilment = Schema<'Fulfilment'>;
export type Line = Schema<'FulfilmentLine'>;
export type Shipment = Schema<'FulfilmentShipment'>;
export type Refund = Schema<'FulfilmentRefund'>;
export type UnmatchedRefund = Fulfilment['unmatched_refunds'][number];
