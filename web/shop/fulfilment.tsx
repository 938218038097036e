// What has happened to an order since its payment: shipments, refunds, the withdrawal and the receipt.
import { useEffect, useRef, useState } from 'react';
import { isPermanent, type OwnOrder } from './api';
import { OfferDescription, Title, formatDate, money } from './components';
import { offerOfLine } from '../shared/offer';
import { language, t } from './messages';
import { linkToken, orderRequest } from './order_link';
import { SendForm } from './send_form';
import { store } from './storage';
import type { Schema } from '../shared/schema';
import { withBase } from '../shared/site';
import { orderNumber } from '../shared/order_number';

type Details = Schema<'BuyerFulfilment'>;

const RETRY_MS = 3000;

// The two steps that Article 11a of Directive 2011/83/EU requires: a labelled function, then a confirmation.
function Withdrawal({ id, onDeclared }: { id: string; onDeclared: (details: Details) => void }) {
  const [open, setOpen] = useState(false);
  const declare = async (note: string) =>
    onDeclared(
      (await orderRequest<Details>(id, `/v1/orders/${id}/withdrawal`, { method: 'POST', body: { note } })).body,
    );
  return (
    <>
      <button className="button second" aria-expanded={open} onClick={() => setOpen(!open)}>
        {t('withdrawal.start')}
      </button>
      {open && (
        <SendForm
          intro={t('withdrawal.text', { id: orderNumber(id) })}
          label={t('withdrawal.note')}
          button={t('withdrawal.confirm')}
          send={declare}
          maxLength={500}
        />
      )}
    </>
  );
}

export function Fulfilment({ order: { id, version, lines } }: { order: OwnOrder }) {
  const [details, setDetails] = useState<Details>();
  const list = useRef<HTMLUListElement>(null);
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    const load = () =>
      orderRequest<Details>(id, `/v1/orders/${id}/fulfilment`, { signal }).then(
        ({ body }) => setDetails(body),
        (error) => {
          if (!signal.aborted && !isPermanent(error)) setTimeout(load, RETRY_MS);
        },
      );
    load();
    return () => controller.abort();
  }, [id, version]);
  return (
    <div className="fulfilment">
      <ul ref={list} tabIndex={-1}>
        {details?.shipments.map(({ id: key, created_at, carrier, tracking_number, tracking_url, lines: shipped }) => (
          <li key={key}>
            {t('order.shipment', { date: formatDate(created_at), carrier })}{' '}
            {tracking_url ? (
              <a href={tracking_url} rel="noreferrer">
                {t('order.track')} {tracking_number}
              </a>
            ) : (
              tracking_number
            )}
            {shipped.map(({ book_id, quantity }) => {
              const line = lines.find((each) => each.book_id === book_id)!;
              return (
                <p key={book_id} className="small soft">
                  {quantity} × <Title title={line.title} />
                  <OfferDescription offer={offerOfLine(line)} />
                </p>
              );
            })}
          </li>
        ))}
        {details?.withdrawal && (
          <li>{t('withdrawal.declared', { date: formatDate(details.withdrawal.declared_at) })}</li>
        )}
        {details?.refunds.map((refund) => (
          <li key={refund.id}>{t(`order.refund.${refund.status}`, { amount: money(refund.amount) })}</li>
        ))}
      </ul>
      {/* A form, because a link could carry the token only in its URL. */}
      <form method="post" target="_blank" action={withBase(`/v1/orders/${id}/receipt?language=${language}`)}>
        <input type="hidden" name="access_token" value={linkToken(id) ?? store.read().token ?? ''} />
        <button className="button second">{t('order.receipt')}</button>
      </form>
      {details?.can_withdraw && (
        <Withdrawal
          key={details.withdrawal?.declared_at}
          id={id}
          onDeclared={(next) => {
            setDetails(next);
            list.current?.focus();
          }}
        />
      )}
    </div>
  );
}
