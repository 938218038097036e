// Types of the JSON tables that make_tables.js generates at build time.
declare module 'tables/cards.json' {
  const ranges: [digits: number, from: number, to: number, brand: string][];
  export default ranges;
}
declare module 'tables/currencies.json' {
  const decimals: Record<string, number | undefined>;
  export default decimals;
}
declare module 'tables/addresses.json' {
  const countries: Record<string, Record<string, string>>;
  export default countries;
}
declare module 'tables/message_keys.json' {
  const namesByPrefix: Record<string, string>;
  export default namesByPrefix;
}
declare module 'tables/messages/*' {
  const texts: (string | { other: string })[];
  export default texts;
}
