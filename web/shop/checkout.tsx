// Checkout: one page, in the order of an envelope, that ends in a card.
import { useRef, type ReactNode } from 'react';
import { likelyCountry } from './address';
import { brandOf, digitsOf, expiry, grouped } from './card';
import { Address, Field, useForm, type Form } from './form';
import type { Line, Press } from './storage';
import { total, useLines } from './lines';
import { Covers, Title, money, sum } from './parts';
import { Link, useTitle } from '../shared/router';
import { fieldsNotice, notice } from './problems';
import { usePurchase, type Said } from './purchase';
import { BILLING, SHIPPING, sameBill } from './request';

function Summary({ lines }: { lines: Line[] }) {
  const bought = lines.filter(({ quantity }) => quantity > 0);
  return (
    <aside className="summary" aria-label="What you buy">
      <Covers books={bought.flatMap(({ book }) => book ?? [])} />
      <ul>{bought.map(({ item, book, quantity }) => (
        <li key={item.book_id}>
          <p>{book ? <Title {...book} /> : '…'}{quantity > 1 && <span className="soft"> × {quantity}</span>}</p>
          <p className="number">{book && money({ ...book.price, minor: book.price.minor * quantity })}</p>
        </li>
      ))}</ul>
      <p className="total"><span>Total</span> <span className="number">{sum(total(lines))}</span></p>
    </aside>
  );
}

// Locked while an order is on its way: what was typed then would not be in it.
interface Part { form: Form; locked: boolean }

const WhereTo = ({ form, locked }: Part) => (
  <fieldset disabled={locked}>
    <legend>Where to</legend>
    <Field form={form} name="/customer/email" label="E-mail" type="email" autoComplete="email" autoCapitalize="none" spellCheck={false} />
    <Field form={form} name={`${SHIPPING}/name`} label="Full name" autoComplete="shipping name" dir="auto" />
    <Address form={form} at={SHIPPING} purpose="shipping" />
  </fieldset>
);

function Card({ form }: { form: Form }) {
  const { name, cvc } = brandOf(digitsOf(form.values['/card/number'] ?? ''));
  return (
    <div className="card">
      <Field form={form} name="/card/number" label="Card number" inputMode="numeric" autoComplete="cc-number" write={grouped}
        beside={<output>{name}</output>} />
      <Field form={form} name="/card/expiry" label="Valid until" inputMode="numeric" autoComplete="cc-exp" placeholder="MM / YY" write={expiry} />
      <Field form={form} name="/card/cvc" label="Security code" inputMode="numeric" autoComplete="cc-csc" maxLength={4}
        hint={cvc === 4 ? '4 digits, on the front' : '3 digits, on the back'} />
    </div>
  );
}

function WhoPays({ form, locked }: Part) {
  const same = sameBill(form.values);
  return (
    <fieldset disabled={locked}>
      <legend>Who pays</legend>
      <label className="tick">
        <input type="checkbox" checked={same} onChange={({ target }) => {
          form.set('same', target.checked ? 'yes' : 'no');
          if (!form.values[`${BILLING}/line1`]) form.set(`${BILLING}/country`, form.values[`${SHIPPING}/country`]);  // most live in one
        }} /> The bill has the same name and address
      </label>
      {!same && (
        <div id="bill">
          <Field form={form} name="/customer/name" label="Name for the bill" autoComplete="billing name" dir="auto" />
          <Address form={form} at={BILLING} purpose="billing" />
        </div>
      )}
      <Card form={form} />
    </fieldset>
  );
}

// While fields are corrected the count follows, silently: nobody is interrupted while typing.
function What({ said, left }: { said: Said; left: number }) {
  if (said.fields && !left) return null;
  const { tone, what, then, link } = said.fields ? fieldsNotice(left) : said;
  return (
    <div className={`notice ${tone}`} role={said.fields && left < said.fields ? undefined : 'alert'} tabIndex={-1}>
      <p>{what}</p>
      {said.details?.map((detail) => <p key={detail}>{detail}</p>)}
      <p>{then} {link && <Link href={link[1]}>{link[0]}</Link>}</p>
    </div>
  );
}

const Page = ({ children }: { children: ReactNode }) => <main id="main" className="checkout" tabIndex={-1}><h1>Check out</h1>{children}</main>;
const Instead = ({ text, link, href }: { text: string; link: string; href: string }) => (
  <Page><div className="empty"><p>{text}</p><Link className="button" href={href}>{link}</Link></div></Page>
);

const StopTrying = ({ stop }: { stop?: () => void }) => (stop ? <button type="button" className="button second" onClick={stop}>Stop trying</button> : null);

// Of an order that another tab sent, or this one before it was closed: the form here is not what was sent.
const Awaited = ({ press: { lines, to }, children }: { press: Press; children: ReactNode }) => (
  <Page>
    <Summary lines={lines} />
    <form>
      <fieldset><legend>Where to</legend><p dir="auto">{to.join(', ')}</p></fieldset>
      {children}
    </form>
  </Page>
);

const BOUGHT = 'This cart has been bought. Nothing more is to be done.';
const BOUGHT_EARLIER = 'You have already bought this cart. An earlier try reached us after all, with the books, address and card as they were then. Nothing was ordered a second time.';

export function Checkout() {
  const now = useLines();
  const { ready, lost } = now;
  const form = useForm({ [`${SHIPPING}/country`]: likelyCountry, [`${BILLING}/country`]: likelyCountry });
  const element = useRef<HTMLFormElement>(null);
  const { said = lost ? notice('lost') : undefined, underWay, fromHere, bought, earlier, submit, stop } = usePurchase(element, form, now);
  const { lines } = underWay ?? now;
  const working = underWay !== undefined;
  const doing = underWay?.stop ? 'Finding out …' : 'Placing your order …';
  useTitle('Check out');

  if (bought) return <Instead text={earlier ? BOUGHT_EARLIER : BOUGHT} link="See the order" href={`/orders/${bought.id}`} />;
  if (underWay && !fromHere) return <Awaited press={underWay}>{said && <What said={said} left={0} />}<StopTrying stop={stop} /></Awaited>;
  if (!lines.length) return <Instead text={`${said?.what ?? ''} Your cart is empty.`} link="Find a book" href="/" />;
  if (!lines.some(({ quantity }) => quantity > 0)) return <Instead text="Nothing in your cart can be bought right now." link="Find another book" href="/" />;
  return (
    <Page>
      <Summary lines={lines} />
      <form ref={element} noValidate onSubmit={(event) => { event.preventDefault(); submit(); }}>
        <WhereTo form={form} locked={working} />
        <WhoPays form={form} locked={working} />
        {said && <What said={said} left={Object.keys(form.wrong).length} />}
        <button className="button" aria-disabled={working || !ready}>{working ? doing : `Buy for ${sum(total(lines))}`}</button>
        <StopTrying stop={stop} />
        <p className="small soft">We charge your card once your books are set aside for you, not before.</p>
      </form>
    </Page>
  );
}
