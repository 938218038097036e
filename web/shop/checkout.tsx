// The checkout page: delivery address, billing details and card in a single form.
import { useRef, useState, type ReactNode } from 'react';
import { defaultCountry } from './address';
import { brandOf, formatExpiry, formatCardNumber } from './card';
import { digitsOf } from './digits';
import { Address, Field, useForm, type Form } from './form';
import type { Line, SubmitAttempt } from './storage';
import { noteOf, titleOf, total, useLines } from './cart_lines';
import { Covers, Title, money, formatSum, offerText } from './components';
import { rich, t } from './messages';
import { Link, useTitle } from '../shared/router';
import { fieldsNotice, notice } from './problems';
import { contentsOf, usePurchase, type FormNotice } from './purchase';
import { RecipientFacts } from './recipient';
import { BILLING, SHIPPING, billingSameAsShipping } from './request';

const LineTitle = ({ line }: { line: Line }) => <Title title={titleOf(line)} language={line.book?.language} />;

function SummaryLine({ line }: { line: Line }) {
  const { book, quantity } = line;
  if (!quantity) return <li><p><s><LineTitle line={line} /></s></p><p className="number">{t('checkout.not_included')}</p></li>;
  const offer = book && [offerText(book), book.condition_note].filter(Boolean).join(' · ');
  return (
    <li>
      <p><LineTitle line={line} />{quantity > 1 && <span className="soft"> × {quantity}</span>}{offer && <span className="used-copy small soft"> {offer}</span>}</p>
      <p className="number">{book && money({ ...book.price, minor: book.price.minor * quantity })}</p>
    </li>
  );
}

const Summary = ({ lines }: { lines: Line[] }) => (
  <aside className="summary" aria-label={t('checkout.summary')}>
    <Covers books={lines.flatMap(({ book, quantity }) => (book && quantity > 0 ? book : []))} />
    <ul>{lines.map((line) => <SummaryLine key={line.item.book_id} line={line} />)}</ul>
    <p className="total"><span>{t('cart.total')}</span> <span className="number">{formatSum(total(lines))}</span></p>
  </aside>
);

// Lists how the order differs from what the shopper chose. It stands next to the order button, because
// on a phone the summary is out of view by then. `cartChanged`: the cart was changed outside this page.
function Changes({ lines, cartChanged }: { lines: Line[]; cartChanged: boolean }) {
  const changed = lines.filter(noteOf);
  if (!changed.length && !cartChanged) return null;
  return (
    <div className="notice wait changes" role="status">
      <p>{t(cartChanged ? 'checkout.cart_changed' : 'checkout.changes')}</p>
      {(cartChanged ? lines : changed).map((line) => (
        <p key={line.item.book_id}>{rich('checkout.change', {
          title: <LineTitle line={line} />,
          note: line.most === 0 && line.book ? t('checkout.sold_out') : noteOf(line) || t('checkout.copies', { count: line.quantity }),
        })}</p>
      ))}
    </div>
  );
}

// `locked` disables the fields during a submit attempt, because edits would not be part of the
// order.
interface FieldsetProps { form: Form; locked: boolean }

// The e-mail address belongs to the `shipping` section, so that one autofill choice fills all fields.
// With type="email", Chromium would convert an international domain to Punycode.
const DeliveryFields = ({ form, locked }: FieldsetProps) => (
  <fieldset disabled={locked}>
    <legend>{t('checkout.delivery')}</legend>
    <Field form={form} name="/customer/email" label={t('checkout.email')} inputMode="email" autoComplete="shipping email" autoCapitalize="none" autoCorrect="off" spellCheck={false} />
    <Field form={form} name={`${SHIPPING}/name`} label={t('checkout.name')} autoComplete="shipping name" dir="auto" />
    <Address form={form} prefix={SHIPPING} purpose="shipping" />
  </fieldset>
);

function CardFields({ form }: { form: Form }) {
  const { name, cvc } = brandOf(digitsOf(form.values['/card/number'] ?? ''));
  return (
    <div className="card">
      <Field form={form} name="/card/number" label={t('checkout.card_number')} inputMode="numeric" autoComplete="cc-number" format={formatCardNumber}
        beside={<output translate="no">{name}</output>} />
      <Field form={form} name="/card/expiry" label={t('checkout.expiry')} inputMode="numeric" autoComplete="cc-exp" placeholder={t('checkout.expiry_format')} format={formatExpiry} />
      <Field form={form} name="/card/cvc" label={t('checkout.cvc')} inputMode="numeric" autoComplete="cc-csc" format={digitsOf}
        hint={t(cvc === 4 ? 'checkout.cvc_front' : 'checkout.cvc_back')} />
    </div>
  );
}

function PaymentFields({ form, locked }: FieldsetProps) {
  const same = billingSameAsShipping(form.values);
  return (
    <fieldset disabled={locked}>
      <legend>{t('checkout.payment')}</legend>
      <label className="tick">
        <input type="checkbox" checked={same} onChange={({ target }) => {
          form.set('same', target.checked ? 'yes' : 'no');
          // Default to the shipping country.
          if (!form.values[`${BILLING}/line1`]) form.set(`${BILLING}/country`, form.values[`${SHIPPING}/country`]);
        }} /> {t('checkout.same_address')}
      </label>
      {!same && (
        <div id="bill">
          <Field form={form} name="/customer/name" label={t('checkout.billing_name')} autoComplete="billing name" dir="auto" />
          <Address form={form} prefix={BILLING} purpose="billing" />
        </div>
      )}
      <CardFields form={form} />
    </fieldset>
  );
}

// The notice above the order button. Once the shopper starts correcting fields, the count is
// updated without role="alert", so that screen readers do not interrupt typing. Errors about
// books that <Changes> already lists are omitted.
function NoticeBox({ currentNotice, invalidCount = 0, lines = [] }: { currentNotice: FormNotice; invalidCount?: number; lines?: Line[] }) {
  const isListed = (id?: string) => lines.some((line) => line.item.book_id === id && line.quantity < line.item.quantity);
  if (currentNotice.fields && !invalidCount) return null;
  const { tone, summary, advice, link } = currentNotice.fields ? fieldsNotice(invalidCount) : currentNotice;
  return (
    <div className={`notice ${tone}`} role={currentNotice.fields && invalidCount < currentNotice.fields ? undefined : 'alert'} tabIndex={-1}>
      <p>{summary}</p>
      {currentNotice.details?.filter(({ bookId }) => !isListed(bookId)).map(({ text }, i) => <p key={i}>{text}</p>)}
      <p>{advice} {link && <Link href={link[1]}>{link[0]}</Link>}</p>
    </div>
  );
}

const Page = ({ children }: { children: ReactNode }) => <main id="main" className="checkout" tabIndex={-1}><h1>{t('checkout.title')}</h1>{children}</main>;
const Placeholder = ({ text, link, href, children }: { text: string; link: string; href: string; children?: ReactNode }) => (
  <Page><div className="empty"><p>{text}</p>{children}<Link className="button" href={href}>{link}</Link></div></Page>
);

const StopTrying = ({ stop }: { stop?: () => void }) => (stop ? <button type="button" className="button second" onClick={stop}>{t('checkout.stop')}</button> : null);

// Shows the stored contents of an attempt that another tab or an earlier page load started. This
// page's form may differ from what was sent.
const PendingAttempt = ({ attempt, children }: { attempt: SubmitAttempt; children: ReactNode }) => (
  <Page>
    <Summary lines={attempt.lines} />
    <form>
      <fieldset><legend>{t('checkout.delivery')}</legend><dl className="facts"><RecipientFacts {...attempt} /></dl></fieldset>
      {children}
    </form>
  </Page>
);

export function Checkout() {
  const cartLines = useLines();
  const { ready, offline } = cartLines;
  const form = useForm({ [`${SHIPPING}/country`]: defaultCountry(), [`${BILLING}/country`]: defaultCountry() });
  const element = useRef<HTMLFormElement>(null);
  const { currentNotice = offline ? notice('offline') : undefined, attempt, isOwnAttempt, bought, earlier, preparing, submit, stop } = usePurchase(element, form, cartLines);
  const { lines } = attempt ?? cartLines;
  const submitting = attempt !== undefined;
  const progressLabel = t(attempt?.stop ? 'checkout.checking' : 'checkout.placing');
  const contents = contentsOf(cartLines.lines.map(({ item }) => item));
  const [contentsAtMount] = useState(contents);
  useTitle(t('checkout.title'));

  if (bought) return <Placeholder text={t(earlier ? 'checkout.bought_earlier' : 'checkout.bought')} link={t('checkout.see_order')} href={`/orders/${bought.id}`} />;
  if (attempt && !isOwnAttempt) return <PendingAttempt attempt={attempt}>{currentNotice && <NoticeBox currentNotice={currentNotice} />}<StopTrying stop={stop} /></PendingAttempt>;
  if (!lines.length) return <Placeholder text={`${currentNotice?.summary ?? ''} ${t('checkout.empty')}`} link={t('cart.find_book')} href="/" />;
  if (!lines.some(({ quantity }) => quantity > 0)) {
    return <Placeholder text={t('checkout.nothing_available')} link={t('checkout.find_another')} href="/"><Changes lines={lines} cartChanged={false} /></Placeholder>;
  }
  return (
    <Page>
      <Summary lines={lines} />
      <form ref={element} noValidate onSubmit={(event) => { event.preventDefault(); submit(); }}>
        <DeliveryFields form={form} locked={submitting || preparing} />
        <PaymentFields form={form} locked={submitting || preparing} />
        {currentNotice && <NoticeBox currentNotice={currentNotice} invalidCount={Object.keys(form.fieldErrors).length} lines={lines} />}
        <Changes lines={lines} cartChanged={!submitting && contents !== contentsAtMount} />
        <button className="button" aria-disabled={submitting || preparing || !ready}>{submitting ? progressLabel : t('checkout.buy', { total: formatSum(total(lines)) })}</button>
        <StopTrying stop={stop} />
        <p className="small soft">{t('checkout.charge_note')}</p>
      </form>
    </Page>
  );
}
