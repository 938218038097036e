// The checkout page: delivery address, billing details and card in a single form.
import { useRef, type ReactNode } from 'react';
import { defaultCountry } from './address';
import { brandOf, digitsOf, formatExpiry, formatCardNumber } from './card';
import { Address, Field, useForm, type Form } from './form';
import type { Line, SubmitAttempt } from './storage';
import { total, useLines } from './cart_lines';
import { Covers, Title, money, formatSum } from './components';
import { Link, useTitle } from '../shared/router';
import { fieldsNotice, notice } from './problems';
import { usePurchase, type FormNotice } from './purchase';
import { BILLING, SHIPPING, billingSameAsShipping } from './request';

function Summary({ lines }: { lines: Line[] }) {
  const ordered = lines.filter(({ quantity }) => quantity > 0);
  return (
    <aside className="summary" aria-label="Order summary">
      <Covers books={ordered.flatMap(({ book }) => book ?? [])} />
      <ul>{ordered.map(({ item, book, quantity }) => (
        <li key={item.book_id}>
          <p>{book ? <Title {...book} /> : '…'}{quantity > 1 && <span className="soft"> × {quantity}</span>}</p>
          <p className="number">{book && money({ ...book.price, minor: book.price.minor * quantity })}</p>
        </li>
      ))}</ul>
      <p className="total"><span>Total</span> <span className="number">{formatSum(total(lines))}</span></p>
    </aside>
  );
}

// `locked` disables the fields during a submit attempt, because edits would not be part of the
// order.
interface FieldsetProps { form: Form; locked: boolean }

const DeliveryFields = ({ form, locked }: FieldsetProps) => (
  <fieldset disabled={locked}>
    <legend>Delivery</legend>
    <Field form={form} name="/customer/email" label="E-mail" type="email" autoComplete="email" autoCapitalize="none" spellCheck={false} />
    <Field form={form} name={`${SHIPPING}/name`} label="Full name" autoComplete="shipping name" dir="auto" />
    <Address form={form} prefix={SHIPPING} purpose="shipping" />
  </fieldset>
);

function CardFields({ form }: { form: Form }) {
  const { name, cvc } = brandOf(digitsOf(form.values['/card/number'] ?? ''));
  return (
    <div className="card">
      <Field form={form} name="/card/number" label="Card number" inputMode="numeric" autoComplete="cc-number" format={formatCardNumber}
        beside={<output>{name}</output>} />
      <Field form={form} name="/card/expiry" label="Valid until" inputMode="numeric" autoComplete="cc-exp" placeholder="MM / YY" format={formatExpiry} />
      <Field form={form} name="/card/cvc" label="Security code" inputMode="numeric" autoComplete="cc-csc" maxLength={4}
        hint={cvc === 4 ? '4 digits, on the front' : '3 digits, on the back'} />
    </div>
  );
}

function PaymentFields({ form, locked }: FieldsetProps) {
  const same = billingSameAsShipping(form.values);
  return (
    <fieldset disabled={locked}>
      <legend>Payment</legend>
      <label className="tick">
        <input type="checkbox" checked={same} onChange={({ target }) => {
          form.set('same', target.checked ? 'yes' : 'no');
          // Default to the shipping country.
          if (!form.values[`${BILLING}/line1`]) form.set(`${BILLING}/country`, form.values[`${SHIPPING}/country`]);
        }} /> The bill has the same name and address
      </label>
      {!same && (
        <div id="bill">
          <Field form={form} name="/customer/name" label="Billing name" autoComplete="billing name" dir="auto" />
          <Address form={form} prefix={BILLING} purpose="billing" />
        </div>
      )}
      <CardFields form={form} />
    </fieldset>
  );
}

// The notice above the order button. Once the shopper starts correcting fields, the count is
// updated without role="alert", so that screen readers do not interrupt typing.
function NoticeBox({ currentNotice, invalidCount }: { currentNotice: FormNotice; invalidCount: number }) {
  if (currentNotice.fields && !invalidCount) return null;
  const { tone, summary, advice, link } = currentNotice.fields ? fieldsNotice(invalidCount) : currentNotice;
  return (
    <div className={`notice ${tone}`} role={currentNotice.fields && invalidCount < currentNotice.fields ? undefined : 'alert'} tabIndex={-1}>
      <p>{summary}</p>
      {currentNotice.details?.map((detail) => <p key={detail}>{detail}</p>)}
      <p>{advice} {link && <Link href={link[1]}>{link[0]}</Link>}</p>
    </div>
  );
}

const Page = ({ children }: { children: ReactNode }) => <main id="main" className="checkout" tabIndex={-1}><h1>Check out</h1>{children}</main>;
const Placeholder = ({ text, link, href }: { text: string; link: string; href: string }) => (
  <Page><div className="empty"><p>{text}</p><Link className="button" href={href}>{link}</Link></div></Page>
);

const StopTrying = ({ stop }: { stop?: () => void }) => (stop ? <button type="button" className="button second" onClick={stop}>Stop trying</button> : null);

// Shows the stored contents of an attempt that another tab or an earlier page load started. This
// page's form may differ from what was sent.
const PendingAttempt = ({ attempt: { lines, to }, children }: { attempt: SubmitAttempt; children: ReactNode }) => (
  <Page>
    <Summary lines={lines} />
    <form>
      <fieldset><legend>Delivery</legend><p dir="auto">{to.join(', ')}</p></fieldset>
      {children}
    </form>
  </Page>
);

const BOUGHT = 'This cart has been bought. There is nothing more you need to do.';
const BOUGHT_EARLIER = 'You have already bought this cart. An earlier try reached us after all, with the books, address and card as they were then. Nothing was ordered a second time.';

export function Checkout() {
  const cartLines = useLines();
  const { ready, offline } = cartLines;
  const form = useForm({ [`${SHIPPING}/country`]: defaultCountry, [`${BILLING}/country`]: defaultCountry });
  const element = useRef<HTMLFormElement>(null);
  const { currentNotice = offline ? notice('offline') : undefined, attempt, isOwnAttempt, bought, earlier, submit, stop } = usePurchase(element, form, cartLines);
  const { lines } = attempt ?? cartLines;
  const submitting = attempt !== undefined;
  const progressLabel = attempt?.stop ? 'Checking your order …' : 'Placing your order …';
  useTitle('Check out');

  if (bought) return <Placeholder text={earlier ? BOUGHT_EARLIER : BOUGHT} link="See the order" href={`/orders/${bought.id}`} />;
  if (attempt && !isOwnAttempt) return <PendingAttempt attempt={attempt}>{currentNotice && <NoticeBox currentNotice={currentNotice} invalidCount={0} />}<StopTrying stop={stop} /></PendingAttempt>;
  if (!lines.length) return <Placeholder text={`${currentNotice?.summary ?? ''} Your cart is empty.`} link="Find a book" href="/" />;
  if (!lines.some(({ quantity }) => quantity > 0)) return <Placeholder text="Nothing in your cart can be bought right now." link="Find another book" href="/" />;
  return (
    <Page>
      <Summary lines={lines} />
      <form ref={element} noValidate onSubmit={(event) => { event.preventDefault(); submit(); }}>
        <DeliveryFields form={form} locked={submitting} />
        <PaymentFields form={form} locked={submitting} />
        {currentNotice && <NoticeBox currentNotice={currentNotice} invalidCount={Object.keys(form.fieldErrors).length} />}
        <button className="button" aria-disabled={submitting || !ready}>{submitting ? progressLabel : `Buy for ${formatSum(total(lines))}`}</button>
        <StopTrying stop={stop} />
        <p className="small soft">We charge your card once your books are set aside for you, not before.</p>
      </form>
    </Page>
  );
}
