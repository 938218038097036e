// The help page. Every statement on it describes a guarantee of the platform and must stay true.
import { useState } from 'react';
import { clearStore, store } from './storage';
import { rich, t } from './messages';
import { LegalLinks, useShop } from './shop_info';
import { Link, useTitle } from '../shared/router';

// Button that deletes the stored data, for shared computers. Undo is possible while the page is
// open.
function ClearDataButton() {
  const [undoState, setUndoState] = useState<ReturnType<typeof store.read>>();
  return (
    <p role="status">
      {undoState && `${t('help.removed')} `}
      <button
        className={`button ${undoState ? 'text' : 'second'}`}
        onClick={() => {
          if (undoState) store.change(() => undoState);
          setUndoState(undoState ? undefined : clearStore());
        }}
      >
        {t(undoState ? 'help.restore' : 'help.remove')}
      </button>
    </p>
  );
}

export function Help() {
  const provider = useShop().shop?.payment.provider;
  useTitle(t('help.title'));
  return (
    <main id="main" className="help" tabIndex={-1}>
      <h1>{t('help.title')}</h1>
      <section>
        <h2>{t('help.paying')}</h2>
        <p>{t('help.total')}</p>
        <p>{t('help.charge')}</p>
        <p>{t('help.bought_once')}</p>
      </section>
      <section>
        <h2>{t('help.cancelling')}</h2>
        <p>
          {t('help.cancel')} <LegalLinks only={['returns']} />
        </p>
      </section>
      <section>
        <h2>{t('help.data')}</h2>
        <p>{rich('help.stored', { orders: <Link href="/orders">{t('help.stored_link')}</Link> })}</p>
        <p>{t('help.order_link')}</p>
        <p>{t('help.card')}</p>
        <ClearDataButton />
        {provider && <p>{t(provider === 'stripe' ? 'help.stripe' : 'help.no_advertising')}</p>}
      </section>
    </main>
  );
}
