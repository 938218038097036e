// Reads keyboard input in any script. Input methods produce full-width digits, and Arabic, Persian and
// Indic keyboards produce their own.

// Unicode encodes the digits of every script as a run from 0 to 9. Some runs are adjacent.
function valueOf(digit: string): number {
  const code = digit.codePointAt(0)!;
  let first = code;
  while (/\p{Nd}/u.test(String.fromCodePoint(first - 1))) first--;
  return (code - first) % 10;
}

// Converts all digits and full-width characters to ASCII, and removes invisible direction marks.
export const withAsciiDigits = (text: string) =>
  text
    .normalize('NFKC')
    .replace(/\p{Cf}/gu, '')
    .replace(/\p{Nd}/gu, (digit) => `${valueOf(digit)}`);

export const digitsOf = (text: string) => withAsciiDigits(text).replace(/\D/g, '');

// Safari ends a composition before it sends the Enter that commits it, with the key code 229.
export const isEnter = ({ key, keyCode, isComposing }: KeyboardEvent) =>
  key === 'Enter' && !isComposing && keyCode !== 229;
