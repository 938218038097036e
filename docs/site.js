// The search reads a leading hyphen as "exclude this word", so it would not find --executors.
document.addEventListener(
  'input',
  ({ target }) => {
    if (target.matches('.md-search__input')) target.value = target.value.replace(/(^|\s)--/g, '$1');
  },
  { capture: true },
);
