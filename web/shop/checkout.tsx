// The checkout page: delivery, billing details, card and total in a single form.
import { useRef, useState, type ReactNode } from 'react';
import { defaultCountry } from './address';
import type { Quote, ShopInfo } from './api';
import { DeliveryOptions, VoucherField } from './checkout_choices';
import { useForm, type Values } from './form';
import { cart, type Line, type SubmitAttempt } from './storage';
import { useLines } from './cart_lines';
import { money } from './components';
import { t } from './messages';
import { Link, useTitle } from '../shared/router';
import { fieldsNotice, notice } from './problems';
import { contentsOf, usePurchase } from './purchase';
import { useQuote, withQuotedPrices } from './quote';
import { RecipientFacts } from './recipient';
import { BILLING, SHIPPING } from './request';
import { LegalLinks, useShop } from './shop_info';
import { Totals } from './totals';
import type { FormNotice } from './purchase_notices';
import { CardFields, DeliveryFields, PaymentFields } from './checkout_fields';
import { Changes, Summary } from './checkout_summary';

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
  if (problem && !has('region_required') && !has('postal_code_required')) return null;
  return <p className="soft">{t(pending ? 'totals.loading' : 'totals.needs_address')}</p>;
}

function buttonText(attempt?: SubmitAttempt, quote?: Quote): string {
  if (attempt) return t(attempt.stop ? 'checkout.checking' : 'checkout.placing');
  return quote ? t('checkout.buy_for', { total: money(quote.totals.grand) }) : t('checkout.buy');
}

// Returns the page that replaces the form while nothing can be ordered, or else undefined.
function pageWithoutForm(purchase: ReturnType<typeof usePurchase>, lines: Line[], currentNotice?: FormNotice) {
  const { attempt, isOwnAttempt, placedOrder, earlier, stop } = purchase;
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
  return undefined;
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
  const { attempt, preparing, card, submit, stop } = purchase;
  const currentNotice = !attempt && (cartLines.offline || pricing.offline) ? notice('offline') : purchase.currentNotice;
  const lines = attempt?.lines ?? quotedLines;
  const price = attempt?.price ?? shown;
  const submitting = attempt !== undefined;
  const locked = submitting || preparing;
  const contents = contentsOf(cartLines.lines.map(({ item }) => item));
  const [contentsAtMount] = useState(contents);

  const replacement = pageWithoutForm(purchase, lines, currentNotice);
  if (replacement) return replacement;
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
          <CardFields
            form={form}
            card={card}
            publishableKey={publishableKey}
            total={quote?.totals.grand}
            readOnly={submitting}
          />
        </PaymentFields>
        {currentNotice && (
          <NoticeBox currentNotice={currentNotice} invalidCount={Object.keys(form.fieldErrors).length} lines={lines} />
        )}
        <Changes lines={lines} cartChanged={!submitting && contents !== contentsAtMount} />
        <div aria-live="polite" aria-busy={!submitting && !quote && pricing.pending}>
          {price ? <Totals {...price} /> : <NoTotal {...pricing} />}
        </div>
        <button type="submit" className="button" aria-disabled={locked || !cartLines.ready || pricing.pending}>
          {buttonText(attempt, quote)}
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
