// Reads digits in any script. Input methods produce full-width digits, and Arabic, Persian and Indic
// keyboards produce their own.

// Unicode encodes the digits of every script as a run from 0 to 9. Some runs are adjacent.
function valueOf(digit: string): number {
  const code = digit.codePointAt(0)!;
  let first = code;
  while (/\p{Nd}/u.test(String.fromCodePoint(first - 1))) first--;
  return (code - first) % 10;
}

// Converts all digits and full-width characters to ASCII, and removes invisible direction marks.
export const withAsciiDigits = (text: string) => text.normalize('NFKC').replace(/\p{Cf}/gu, '').replace(/\p{Nd}/gu, (digit) => `${valueOf(digit)}`);

export const digitsOf = (text: string) => withAsciiDigits(text).replace(/\D/g, '');
