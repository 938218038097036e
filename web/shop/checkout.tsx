// The checkout page: delivery, billing details, card and total in a single form.
import { useRef, useState, type ReactNode } from 'react';
import { defaultCountry } from './address';
import type { ShopInfo } from './api';
import { DeliveryOptions, VoucherField } from './checkout_choices';
import { Address, Field, useForm, type Form, type Values } from './form';
import { cart, type Line, type SubmitAttempt } from './storage';
import { noteOf, titleOf, useLines } from './cart_lines';
import { Covers, Title, money, offerText } from './components';
import { rich, t } from './messages';
import { SandboxCard, StripeCard } from './payment/card_fields';
import { Link, useTitle } from '../shared/router';
import { fieldsNotice, notice } from './problems';
import { contentsOf, usePurchase, type Card, type FormNotice } from './purchase';
import { useQuote, withQuotedPrices } from './quote';
import { RecipientFacts } from './recipient';
import { BILLING, SHIPPING, billingSameAsShipping } from './request';
import { LegalLinks, useShop } from './shop_info';
import { Totals } from './totals';

const LineTitle = ({ line }: { line: Line }) => <Title title={titleOf(line)} language={line.book?.language} />;

function SummaryLine({ line }: { line: Line }) {
  const { book, quantity } = line;
  if (!quantity)
    return (
      <li>
        <p>
          <s>
            <LineTitle line={line} />
          </s>
        </p>
        <p className="number">{t('checkout.not_included')}</p>
      </li>
    );
  const offer = book && [offerText(book), book.condition_note].filter(Boolean).join(' · ');
  return (
    <li>
      <p>
        <LineTitle line={line} />
        {quantity > 1 && <span className="soft"> × {quantity}</span>}
        {offer && <span className="used-copy small soft"> {offer}</span>}
      </p>
      <p className="number">{book && money({ ...book.price, minor: book.price.minor * quantity })}</p>
    </li>
  );
}

const Summary = ({ lines, children }: { lines: Line[]; children?: ReactNode }) => (
  <aside className="summary" aria-label={t('checkout.summary')}>
    <Covers books={lines.flatMap(({ book, quantity }) => (book && quantity > 0 ? book : []))} />
    <ul>
      {lines.map((line) => (
        <SummaryLine key={line.item.book_id} line={line} />
      ))}
    </ul>
    {children}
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
        <p key={line.item.book_id}>
          {rich('checkout.change', {
            title: <LineTitle line={line} />,
            note:
              line.most === 0 && line.book
                ? t('checkout.sold_out')
                : noteOf(line) || t('checkout.copies', { count: line.quantity }),
          })}
        </p>
      ))}
    </div>
  );
}

// `locked` disables the fields during a submit attempt, because edits would not be part of the
// order.
interface FieldsetProps {
  form: Form;
  locked: boolean;
}

// The e-mail address belongs to the `shipping` section, so that one autofill choice fills all fields.
// With type="email", Chromium would convert an international domain to Punycode.
const DeliveryFields = ({ form, locked, served }: FieldsetProps & { served: string[] }) => (
  <fieldset disabled={locked}>
    <legend>{t('checkout.delivery')}</legend>
    <Field
      form={form}
      name="/customer/email"
      label={t('checkout.email')}
      inputMode="email"
      autoComplete="shipping email"
      autoCapitalize="none"
      autoCorrect="off"
      spellCheck={false}
    />
    <Field form={form} name={`${SHIPPING}/name`} label={t('checkout.name')} autoComplete="shipping name" dir="auto" />
    <Address form={form} prefix={SHIPPING} purpose="shipping" served={served} />
  </fieldset>
);

// The card of an attempt without an outcome, which the next attempt uses again.
const SavedCard = ({ card: { saved, discard } }: { card: Card }) => (
  <p>
    {t('payment.saved_card', { last4: saved?.last4 })}{' '}
    <button type="button" className="button text" onClick={discard}>
      {t('order.other_card')}
    </button>
  </p>
);

function PaymentFields({ form, locked, children }: FieldsetProps & { children: ReactNode }) {
  const same = billingSameAsShipping(form.values);
  return (
    <fieldset disabled={locked}>
      <legend>{t('checkout.payment')}</legend>
      <label className="tick">
        <input
          type="checkbox"
          checked={same}
          onChange={({ target }) => {
            form.set('same', target.checked ? 'yes' : 'no');
            // Default to the shipping country.
            if (!form.values[`${BILLING}/line1`]) form.set(`${BILLING}/country`, form.values[`${SHIPPING}/country`]);
          }}
        />{' '}
        {t('checkout.same_address')}
      </label>
      {!same && (
        <div id="bill">
          <Field
            form={form}
            name="/customer/name"
            label={t('checkout.billing_name')}
            autoComplete="billing name"
            dir="auto"
          />
          <Address form={form} prefix={BILLING} purpose="billing" />
        </div>
      )}
      {children}
    </fieldset>
  );
}

// The notice above the order button. Once the shopper starts correcting fields, the count is
// updated without role="alert", so that screen readers do not interrupt typing. Errors about
// books that <Changes> already lists are omitted.
function NoticeBox({
  currentNotice,
  invalidCount = 0,
  lines = [],
}: {
  currentNotice: FormNotice;
  invalidCount?: number;
  lines?: Line[];
}) {
  const isListed = (id?: string) =>
    lines.some((line) => line.item.book_id === id && line.quantity < line.item.quantity);
  if (currentNotice.fields && !invalidCount) return null;
  const { tone, summary, advice, link } = currentNotice.fields ? fieldsNotice(invalidCount) : currentNotice;
  return (
    <div
      className={`notice ${tone}`}
      role={currentNotice.fields && invalidCount < currentNotice.fields ? undefined : 'alert'}
      tabIndex={-1}
    >
      <p>{summary}</p>
      {currentNotice.details
        ?.filter(({ bookId }) => !isListed(bookId))
        .map(({ text }, i) => (
          <p key={i}>{text}</p>
        ))}
      <p>
        {advice} {link && <Link href={link[1]}>{link[0]}</Link>}
      </p>
    </div>
  );
}

const Page = ({ children }: { children: ReactNode }) => (
  <main id="main" className="checkout" tabIndex={-1}>
    <h1>{t('checkout.title')}</h1>
    {children}
  </main>
);
const Placeholder = ({
  text,
  link,
  href,
  children,
}: {
  text: string;
  link: string;
  href: string;
  children?: ReactNode;
}) => (
  <Page>
    <div className="empty">
      <p>{text}</p>
      {children}
      <Link className="button" href={href}>
        {link}
      </Link>
    </div>
  </Page>
);

const StopTrying = ({ stop }: { stop?: () => void }) =>
  stop ? (
    <button type="button" className="button second" onClick={stop}>
      {t('checkout.stop')}
    </button>
  ) : null;

// Shows the stored contents of an attempt that another tab or an earlier page load started. This
// page's form may differ from what was sent.
const PendingAttempt = ({ attempt, children }: { attempt: SubmitAttempt; children: ReactNode }) => (
  <Page>
    <Summary lines={attempt.lines} />
    <form>
      <fieldset>
        <legend>{t('checkout.delivery')}</legend>
        <dl className="facts">
          <RecipientFacts {...attempt} />
        </dl>
      </fieldset>
      {attempt.price && <Totals {...attempt.price} />}
      {children}
    </form>
  </Page>
);

// Drops a saved country that is not served, and the voucher and delivery method of an earlier cart.
function initialValues(saved: Values, served: string[]): Values {
  const preselected = defaultCountry();
  const country = saved[`${SHIPPING}/country`] ?? preselected;
  const key = cart.key() ?? '';
  return {
    [`${BILLING}/country`]: preselected,
    ...saved,
    [`${SHIPPING}/country`]: served.includes(country) ? country : '',
    cart: key,
    ...(saved.cart !== key && { '/voucher': '', voucher: '', voucher_error: '', shipping_class: '' }),
  };
}

// States why there is no total, unless the cause is the cart, which has a notice.
function NoTotal({ pending, problem }: ReturnType<typeof useQuote>) {
  const has = (code: string) => problem?.errors.some((error) => error.code === code);
  if (has('country_not_served')) return <p className="state bad">{t('field.country.country_not_served')}</p>;
  return problem && !has('region_required') && !has('postal_code_required') ? null : (
    <p className="soft">{t(pending ? 'totals.loading' : 'totals.needs_address')}</p>
  );
}

function CheckoutForm({ shop, cartLines }: { shop: ShopInfo; cartLines: ReturnType<typeof useLines> }) {
  const form = useForm((saved) => initialValues(saved, shop.countries));
  const element = useRef<HTMLFormElement>(null);
  const pricing = useQuote(form, cartLines);
  const { quote, shown } = pricing;
  const publishableKey = shop.payment.publishable_key;
  const quotedLines = withQuotedPrices(cartLines.lines, quote);
  const purchase = usePurchase(
    element,
    form,
    { ...cartLines, lines: quotedLines },
    pricing,
    shop.payment.provider === 'stripe',
  );
  const { attempt, isOwnAttempt, placedOrder, earlier, preparing, card, submit, stop } = purchase;
  const currentNotice = !attempt && (cartLines.offline || pricing.offline) ? notice('offline') : purchase.currentNotice;
  const lines = attempt?.lines ?? quotedLines;
  const price = attempt?.price ?? shown;
  const submitting = attempt !== undefined;
  const locked = submitting || preparing;
  const contents = contentsOf(cartLines.lines.map(({ item }) => item));
  const [contentsAtMount] = useState(contents);

  if (placedOrder?.awaitsPayment)
    return <Placeholder text={t('alert.unpaid')} link={t('alert.pay_or_cancel')} href={`/orders/${placedOrder.id}`} />;
  if (placedOrder)
    return (
      <Placeholder
        text={t(earlier ? 'checkout.order_exists_earlier' : 'checkout.order_exists')}
        link={t('checkout.see_order')}
        href={`/orders/${placedOrder.id}`}
      />
    );
  if (attempt && !isOwnAttempt)
    return (
      <PendingAttempt attempt={attempt}>
        {currentNotice && <NoticeBox currentNotice={currentNotice} />}
        <StopTrying stop={stop} />
      </PendingAttempt>
    );
  if (!lines.length)
    return (
      <Placeholder
        text={`${currentNotice?.summary ?? ''} ${t('checkout.empty')}`}
        link={t('cart.find_book')}
        href="/"
      />
    );
  if (!lines.some(({ quantity }) => quantity > 0)) {
    return (
      <Placeholder text={t('checkout.nothing_available')} link={t('checkout.find_another')} href="/">
        <Changes lines={lines} cartChanged={false} />
      </Placeholder>
    );
  }
  return (
    <Page>
      <Summary lines={lines}>
        <VoucherField form={form} quote={quote} locked={locked} />
      </Summary>
      <form
        ref={element}
        noValidate
        onSubmit={(event) => {
          event.preventDefault();
          submit();
        }}
      >
        <DeliveryFields form={form} locked={locked} served={shop.countries} />
        {shown && <DeliveryOptions form={form} quote={shown} locked={locked} />}
        <PaymentFields form={form} locked={locked}>
          {card.saved ? (
            <SavedCard card={card} />
          ) : publishableKey ? (
            <StripeCard
              publishableKey={publishableKey}
              total={quote?.totals.grand}
              readOnly={submitting}
              handle={card.element}
            />
          ) : (
            <SandboxCard form={form} />
          )}
        </PaymentFields>
        {currentNotice && (
          <NoticeBox currentNotice={currentNotice} invalidCount={Object.keys(form.fieldErrors).length} lines={lines} />
        )}
        <Changes lines={lines} cartChanged={!submitting && contents !== contentsAtMount} />
        <div aria-live="polite" aria-busy={!submitting && !quote && pricing.pending}>
          {price ? <Totals {...price} /> : <NoTotal {...pricing} />}
        </div>
        <button type="submit" className="button" aria-disabled={locked || !cartLines.ready || pricing.pending}>
          {attempt
            ? t(attempt.stop ? 'checkout.checking' : 'checkout.placing')
            : quote
              ? t('checkout.buy_for', { total: money(quote.totals.grand) })
              : t('checkout.buy')}
        </button>
        <StopTrying stop={stop} />
        <p className="legal-links small">
          <LegalLinks only={['terms', 'returns', 'privacy']} newTab />
        </p>
        <p className="small soft">{t('checkout.charge_note')}</p>
      </form>
    </Page>
  );
}

export function Checkout() {
  const { shop, offline } = useShop();
  const cartLines = useLines();
  useTitle(t('checkout.title'));
  return shop ? (
    <CheckoutForm shop={shop} cartLines={cartLines} />
  ) : (
    <Page>
      {offline && (
        <p className="notice wait" role="status">
          {t('shop.offline')} {t('book.offline_advice')}
        </p>
      )}
    </Page>
  );
}
