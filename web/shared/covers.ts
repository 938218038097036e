// Generates a book cover as a pure function of the book's id, title and authors.
//
// The first author selects the design, so an author's books look like a series, and the id selects
// the colours. Once a shop is live, do not change hash(), createRandom() or the order of the
// random() calls: that would change the existing covers.

type Attributes = Record<string, string | number>;
// An SVG element as data. Attributes use React's names. The content is text or child shapes.
export type Shape = [element: string, attributes: Attributes, content?: string | Shape[]];
type Random = () => number;
type Drawing = { height: number; shapes: Shape[] };
type DesignInput = { title: string; name: string; authors: string[]; ink: string; accent: string; random: Random };
type Face = 'bebas' | 'arapey' | 'vollkorn' | 'inter';
type TextStyle = { face: Face; fill: string; weight?: number; anchor?: string; length?: number };
type Lines = { lines: string[]; size: number };
type PosterLayout = { distortion: number; rotated: boolean; length: number; lines: string[]; capitals: number[] };

const WIDTH = 200;
const MARGIN = 16;
const COLUMN = WIDTH - 2 * MARGIN;

// Background, text colour and accent colour.
const PALETTES: [string, string, string][] = [
  ['#cf3a25', '#fff6e9', '#1d1a1a'],
  ['#1c3fae', '#f7f3e8', '#ff7a59'],
  ['#12483a', '#f3ead3', '#e8b23f'],
  ['#eeb42c', '#1d1a17', '#c2361f'],
  ['#f2b9aa', '#2b1a3c', '#cf3b2a'],
  ['#b7dad0', '#10323a', '#e0532c'],
  ['#191919', '#f4efe4', '#e5462f'],
  ['#f2eee3', '#1b1b1b', '#d63a20'],
  ['#fbfaf6', '#16306c', '#eab61a'],
  ['#4a1c40', '#f8dcc6', '#f08c4e'],
  ['#93c4e4', '#14203c', '#fbf4e4'],
  ['#cccac3', '#161616', '#0e5bb5'],
  ['#3a2416', '#f2d8a8', '#da6f2f'],
  ['#cad48c', '#202e1b', '#ab3327'],
  ['#b9a7dc', '#1d1240', '#f6ee70'],
  ['#ef8226', '#1b1a1a', '#fff1da'],
  ['#0d6a6b', '#f6f1e4', '#ffc248'],
  ['#fbfaf6', '#1b1b1b', '#1f8a5b'],
];
const PAPER = '#f8f4e9';
const BLACK = '#1d1a1a';

// Returns the cover's size in SVG user units, its background colour and its shapes.
export function cover({
  id,
  title,
  authors,
}: {
  id: string;
  title: string;
  authors: string[];
}): Drawing & { width: number; background: string } {
  const random = createRandom(id);
  const [background, ink, accent] = pick(PALETTES, random);
  const designs = designsFor(title);
  const short = LATIN.test(title) && /^\S{3,9}$/.test(title) && random() < 0.4;
  const design = short ? repeatedTitle : designs[hash(authors[0] ?? title) % designs.length];
  // Omit the subtitle: "Faust", not "Faust. Der Tragödie erster Teil".
  const name = title.match(/^(.{4,}?)(?:[:;]|(?<=\p{L}{4})\.) /u)?.[1] ?? title;
  const { height, shapes } = design({ title, name, authors, ink, accent, random });
  return {
    width: WIDTH,
    height,
    background,
    shapes: [
      ['rect', { width: WIDTH, height, fill: background }],
      ...shapes,
      ['path', { d: `M6.5 0V${height}`, stroke: '#000', strokeOpacity: 0.14 }], // Spine crease.
      [
        'rect',
        { x: 0.5, y: 0.5, width: WIDTH - 1, height: height - 1, fill: 'none', stroke: '#000', strokeOpacity: 0.14 },
      ],
    ],
  };
}

// ---- Designs ----

// Returns the designs that suit the title's script.
function designsFor(title: string): ((input: DesignInput) => Drawing)[] {
  if (VERTICAL_SCRIPT.test(title)) return [verticalLabel];
  if (LATIN.test(title)) return [poster, label, initial, letterChart, plain, tiles, disc];
  if (GREEK_OR_CYRILLIC.test(title)) return [poster, label, letterChart, plain, tiles];
  return [label, plain, tiles, disc];
}

// Poster lettering: each line is stretched to the cover's width, or to its height if rotated.
function poster({ name, authors, ink, accent, random }: DesignInput): Drawing {
  const height = 304;
  const [, article = '', rest] = name.toUpperCase().match(ARTICLE) ?? ['', '', name.toUpperCase()];
  const words = rest.split(rest.includes(' ') ? ' ' : /(?<=-)/);
  const gap = rest.normalize('NFD') === rest ? 7 : 17; // Leave room for accents above capitals.
  const top = MARGIN + (article ? 22 : 0);
  const availableHeight = height - top - MARGIN - 12 * credits(authors).length - 8;

  // Try one to six lines, upright and rotated. Keep the layout that needs the least distortion.
  let best: PosterLayout = { distortion: Infinity, rotated: false, length: 0, lines: [], capitals: [] };
  for (const rotated of [false, true]) {
    const [length, depth] = rotated ? [availableHeight, COLUMN] : [COLUMN, availableHeight];
    for (let n = 1; n <= 6; n++) {
      const lines = words.length > 1 ? wrapWords(words, n, 'bebas') : splitWord(rest, n);
      if (lines.length < n || (rotated && words.length === 1 && n > 1)) continue;
      const capitals = lines.map((line) => (length / measure(line, 'bebas')) * 0.7);
      const stretch = (depth - gap * (n - 1)) / sum(capitals);
      const uneven = Math.max(...capitals) / Math.min(...capitals);
      const distortion = Math.abs(Math.log(stretch)) + 0.15 * Math.log(uneven) + (rotated ? 0.1 : 0);
      if (distortion < best.distortion)
        best = {
          distortion,
          rotated,
          length,
          lines,
          capitals: capitals.map((size) => size * clamp(stretch, 0.7, 1.4)),
        };
    }
  }

  const accentLine = random() < 0.5 ? Math.floor(random() * best.lines.length) : -1;
  let y = -gap;
  const drawn = best.lines.map((line, i) =>
    text(line, {
      x: 0,
      y: (y += best.capitals[i] + gap),
      size: best.capitals[i] / 0.7,
      length: best.length,
      face: 'bebas',
      fill: i === accentLine ? accent : ink,
    }),
  );
  return {
    height,
    shapes: [
      ...column(article ? [article.trim()] : [], {
        x: MARGIN,
        y: MARGIN,
        size: 21,
        lineHeight: 15,
        face: 'bebas',
        fill: ink,
      }),
      [
        'g',
        {
          transform: best.rotated
            ? `translate(${MARGIN} ${top + availableHeight}) rotate(-90)`
            : `translate(${MARGIN} ${top})`,
        },
        drawn,
      ],
      ...authorFooter(authors, height, ink),
    ],
  };
}

// A patterned background with a framed label.
function label({ name, authors, ink, accent, random }: DesignInput): Drawing {
  const { lines, size } = fitText(name, 'vollkorn', { width: 116, height: 84, max: 25 });
  const authorLines = credits(authors);
  const top = 46;
  const height = size * 1.1 * lines.length + 10 * authorLines.length + 38;
  const style = { x: 100, width: 124, face: 'vollkorn' as const, fill: BLACK, anchor: 'middle' };
  return {
    height: 312,
    shapes: [
      pattern(312, ink, accent, random),
      ['rect', { x: 28, y: top, width: 144, height, fill: PAPER }],
      [
        'rect',
        { x: 31.5, y: top + 3.5, width: 137, height: height - 7, fill: 'none', stroke: BLACK, strokeWidth: 0.8 },
      ],
      ...column(authorLines, { ...style, y: top + 12, size: 9, lineHeight: 10 }),
      ...column(lines, { ...style, y: top + 18 + 10 * authorLines.length, size, lineHeight: size * 1.1 }),
    ],
  };
}

// A patterned background with vertical labels, for Chinese and Japanese titles.
function verticalLabel({ title, authors, ink, accent, random }: DesignInput): Drawing {
  const size = Math.min(34, 186 / [...title].length);
  const authorLines = authors.join(' ');
  const upright = (line: string, { right, top, size }: { right: number; top: number; size: number }): Shape[] => [
    [
      'rect',
      { x: right - size * 1.8, y: top, width: size * 1.8, height: [...line].length * size + 0.8 * size, fill: PAPER },
    ],
    [
      'text',
      {
        x: right - size * 0.9,
        y: top + size * 0.4,
        fontSize: size,
        fontFamily: FACES.vollkorn,
        fill: BLACK,
        writingMode: 'vertical-rl',
      },
      line,
    ],
  ];
  return {
    height: 300,
    shapes: [
      pattern(300, ink, accent, random),
      ...upright(title, { right: 184, top: 16, size }),
      ...upright(authorLines, { right: 40, top: 284 - ([...authorLines].length + 0.8) * 13, size: 13 }),
    ],
  };
}

// The title's initial letter, oversized.
function initial({ name, authors, ink, accent, random }: DesignInput): Drawing {
  const height = 296;
  const letter =
    name
      .replace(ARTICLE, '$2')
      .match(/[\p{L}\p{N}]/u)?.[0]
      .toUpperCase() ?? '&';
  const { bottom, shapes } = heading(name, authors, ink, { height: 54, max: 17 });
  // J descends below the baseline and would look like I if clipped.
  const descender = letter === 'J' ? 0.2 : 0;
  const size = (height - bottom - 14) / (0.62 + descender);
  const letterWidth = measure(letter, 'arapey') * size;
  const clippedX = () => (random() < 0.5 ? WIDTH - letterWidth * 0.9 : -letterWidth * 0.06);
  const x = letterWidth < COLUMN ? (WIDTH - letterWidth) / 2 : clippedX();
  return {
    height,
    shapes: [text(letter, { x, y: height + 1 - descender * size, size, face: 'arapey', fill: accent }), ...shapes],
  };
}

// One bar or ring per letter of the title, sized by the letter's position in the alphabet.
function letterChart({ name, authors, ink, accent, random }: DesignInput): Drawing {
  const height = 300;
  const letters = [...name.toLowerCase()].filter((letter) => /[\p{L}\p{N} ]/u.test(letter)).slice(0, 36);
  const letterSize = (letter: string) =>
    letter === ' ' ? 0 : (((baseLetter(letter).charCodeAt(0) + 7) % 26) + 2) / 27;
  const colour = (letter: string) => ('aeiouyäöüåæøéèо'.includes(letter) ? accent : ink);

  if (random() < 0.4) {
    const unit = (WIDTH * 0.8) / sum(letters.map((letter) => letterSize(letter) + 0.5));
    let radius = 5;
    const rings = letters.map((letter): Shape => {
      const strokeWidth = round(unit * (letterSize(letter) + 0.1));
      radius += strokeWidth + unit * 0.4;
      return [
        'circle',
        {
          cx: WIDTH,
          cy: height,
          r: round(radius - strokeWidth / 2),
          fill: 'none',
          stroke: colour(letter),
          strokeWidth,
        },
      ];
    });
    return { height, shapes: [...heading(name, authors, ink, { height: 66, max: 24 }).shapes, ...rings] };
  }

  const { bottom, shapes } = heading(name, [], ink, { height: 66, max: 24 });
  const availableHeight = height - bottom - 64;
  const step = COLUMN / letters.length;
  const rx = random() < 0.5 ? round(step * 0.36) : 0;
  const bars = letters.map((letter, i): Shape => [
    'rect',
    {
      x: round(MARGIN + i * step),
      y: round(bottom + 20 + availableHeight * (1 - letterSize(letter))),
      width: round(step * 0.72),
      height: round(availableHeight * letterSize(letter)),
      rx,
      fill: colour(letter),
    },
  ]);
  return { height, shapes: [...shapes, ...bars, ...authorFooter(authors, height, ink)] };
}

// Title and authors with one small ornament.
function plain({ name, authors, ink, accent, random }: DesignInput): Drawing {
  const { lines, size } = fitText(name, 'vollkorn', { width: COLUMN, height: 150, max: 40 });
  const authorLines = credits(authors);
  const ornament = pick(
    [
      'M16 273a11 11 0 1 0 22 0a11 11 0 1 0-22 0',
      'M16 284h22v-22z',
      'M16 279h168v5h-168z',
      'M16 284v-22h22v22zm30 0v-22h22v22z',
    ],
    random,
  );
  return {
    height: 300,
    shapes: [
      ...column(authorLines, { x: MARGIN, y: MARGIN, size: 11.5, lineHeight: 13, face: 'vollkorn', fill: ink }),
      ...column(lines, {
        x: MARGIN,
        y: MARGIN + 13 * authorLines.length + 6,
        size,
        lineHeight: size * 1.04,
        face: 'vollkorn',
        fill: ink,
      }),
      ['path', { d: ornament, fill: accent }],
    ],
  };
}

// A short title, repeated to fill the cover.
function repeatedTitle({ name, authors, ink, accent, random }: DesignInput): Drawing {
  const height = 304;
  const size = COLUMN / measure(name, 'inter') / 1.02;
  const lineHeight = size * 0.84;
  const lines = Array(Math.floor((height - 44) / lineHeight)).fill(name);
  const accentLine = Math.floor(random() * lines.length);
  const shapes = column(lines, {
    x: MARGIN,
    y: 8,
    size,
    lineHeight,
    length: COLUMN,
    face: 'inter',
    weight: 800,
    fill: ink,
  });
  shapes[accentLine][1].fill = accent;
  return { height, shapes: [...shapes, ...authorFooter(authors, height, ink)] };
}

// Quarter-circle tiles whose rotation depends on the title's letters.
function tiles({ title, name, authors, ink, accent, random }: DesignInput): Drawing {
  const height = 300;
  const { bottom, shapes } = heading(name, authors, ink, { height: 56, max: 22 });
  const side = pick([40, 50, 66.67], random);
  const half = round(side / 2);
  for (let y = height - side, i = 0; y > bottom + 8; y -= side) {
    for (let x = 0; x < WIDTH - 1; x += side, i++) {
      const turn = ((title.codePointAt(i % title.length) ?? 0) + Math.floor(random() * 4)) % 4;
      const fill = pick([ink, ink, accent, accent, 'none'], random);
      shapes.push([
        'path',
        {
          d: `M-${half}-${half}h${side}a${side} ${side} 0 0 1-${side} ${side}z`,
          fill,
          stroke: fill,
          strokeWidth: 0.3,
          transform: `translate(${round(x + half)} ${round(y + half)}) rotate(${turn * 90})`,
        },
      ]);
    }
  }
  return { height, shapes };
}

// A heavy title below a disc.
function disc({ name, authors, ink, accent, random }: DesignInput): Drawing {
  const height = 302;
  const { lines, size } = fitText(name, 'arapey', { width: COLUMN, height: 170, max: 62 });
  const lineHeight = size * 0.95;
  const top = height - MARGIN - 12 * credits(authors).length - 14 - lineHeight * lines.length;
  const r = round(clamp(top * (0.4 + random() * 0.2), 34, 92));
  return {
    height,
    shapes: [
      [
        'circle',
        { cx: round(MARGIN + r + random() * (COLUMN - 2 * Math.min(r, 80))), cy: round(top - r - 2), r, fill: accent },
      ],
      ...column(lines, { x: MARGIN, y: top, size, lineHeight, face: 'arapey', fill: ink }),
      ...authorFooter(authors, height, ink),
    ],
  };
}

const MOTIFS = [
  'm0-3.4a3.4 3.4 0 1 0 .01 0z', // dots
  'm-8 2l8-6 8 6v4l-8-6-8 6z', // zigzag
  'm-6 6q0-12 12-12q0 12-12 12z', // leaves
  'm0-7l4 7-4 7-4-7z', // diamonds
  'm-8 4a8 8 0 0 1 16 0h-3a5 5 0 0 0-10 0z', // scales
  'm-1.2-5h2.4v3.8h3.8v2.4h-3.8v3.8h-2.4v-3.8h-3.8v-2.4h3.8z', // crosses
];

// Returns a background of one randomly chosen motif, repeated in staggered rows.
function pattern(height: number, ink: string, accent: string, random: Random): Shape {
  const motif = pick(MOTIFS, random);
  const scale = pick([0.75, 1, 1.4], random);
  let d = '';
  for (let row = 0; row * 14 * scale < height + 14; row++) {
    for (let x = row % 2 ? 0 : 8; x < WIDTH / scale + 16; x += 16) d += `M${x} ${row * 14}${motif}`;
  }
  return ['path', { d, fill: random() < 0.5 ? ink : accent, transform: `scale(${scale})` }];
}

// ---- Typesetting ----

const FACES: Record<Face, string> = {
  bebas: 'Bebas Neue, Impact, sans-serif',
  arapey: 'Arapey Black, Georgia, serif',
  vollkorn: 'Vollkorn, Georgia, serif',
  inter: 'Inter, sans-serif',
};

// Parses the advance widths of the characters from space to "~", given in hundredths of an em.
const advances = (widths: string) => widths.split(' ').map((advance) => +advance / 100);
const ADVANCES: Record<Face, number[]> = {
  bebas: advances(
    '16 19 32 41 40 63 41 18 25 25 40 40 19 27 19 38 40 40 40 40 40 40 40 40 40 40 19 19 40 40 40 36 69 41 41 39 41 37 34 39 43 19 26 41 34 54 43 40 38 40 40 37 36 40 40 56 43 40 37 25 38 25 40 50 25 41 41 39 41 37 34 39 43 19 26 41 34 54 43 40 38 40 40 37 36 40 40 56 43 40 37 26 50 26 40',
  ),
  arapey: advances(
    '22 40 46 66 54 92 79 23 39 39 46 55 26 32 26 44 65 51 62 59 61 58 57 51 62 57 26 26 55 55 55 55 92 68 69 66 78 64 56 71 79 41 42 70 56 95 68 74 69 74 73 60 60 70 64 105 68 63 62 38 44 38 55 39 26 58 62 51 63 55 39 54 65 36 29 62 36 94 66 58 63 62 55 46 36 66 55 78 52 55 50 39 27 39 55',
  ),
  vollkorn: advances(
    '20 41 34 59 55 86 74 20 29 29 44 55 26 42 24 36 60 39 54 51 60 48 51 48 51 52 24 26 55 55 55 54 100 70 62 65 73 60 56 73 75 35 33 68 56 93 74 73 58 73 68 55 58 68 69 100 67 63 63 27 38 27 55 55 30 50 55 45 56 47 34 51 60 30 28 54 30 88 60 53 57 55 42 43 35 56 53 77 52 54 50 33 17 33 55',
  ),
  inter: advances(
    '23 32 39 65 65 86 67 21 41 41 56 68 30 47 30 39 69 49 63 66 68 64 66 59 66 66 30 30 68 68 68 56 103 75 66 75 73 61 58 76 75 28 57 69 57 91 74 78 65 78 66 65 67 73 75 104 71 72 67 41 39 41 49 48 50 58 64 59 64 60 39 63 62 27 27 58 27 91 62 61 63 63 41 56 39 62 59 85 57 59 57 41 37 41 68',
  ),
};

const LATIN = /^[\p{Script=Latin}\p{Script=Common}]*$/u;
const GREEK_OR_CYRILLIC = /^[\p{Script=Greek}\p{Script=Cyrillic}\p{Script=Common}]*$/u;
const VERTICAL_SCRIPT = /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}]/u;
const FULL_WIDTH = /\p{Script=Hangul}/u;
const RIGHT_TO_LEFT = /[\u0590-\u08ff]/;
const ARTICLE = /^(The |An? |L[ae]s? |L'|D[aeioy][rsen]? |El |Il |Et |O )(.+)$/i;

// Returns the width of a line in em. Characters without a known advance width are estimated.
function measure(line: string, face: Face): number {
  const averageWidth = face === 'bebas' ? 0.41 : 0.62;
  const fallbackWidth = FULL_WIDTH.test(line) ? 1 : averageWidth;
  return sum([...line].map((letter) => ADVANCES[face][baseLetter(letter).charCodeAt(0) - 32] ?? fallbackWidth));
}

// Wraps the words into at most n lines, approximately minimising the longest line.
function wrapWords(words: string[], n: number, face: Face): string[] {
  for (let limit = measure(words.join(' '), face) / n; ; limit *= 1.03) {
    const lines: string[] = [];
    for (const word of words) {
      const longer: string = `${lines.at(-1)} ${word}`;
      if (lines.length && measure(longer, face) <= limit) lines[lines.length - 1] = longer;
      else lines.push(word);
    }
    if (lines.length <= n) return lines;
  }
}

// Splits a word into n pieces of similar length. Drops single-letter pieces unless n is 1.
function splitWord(word: string, n: number): string[] {
  const letters = [...word];
  const cut = (i: number) => Math.round((i * letters.length) / n);
  return Array.from({ length: n }, (_, i) => letters.slice(cut(i), cut(i + 1)).join('')).filter(
    (piece) => piece.length > 1 || n === 1,
  );
}

// Returns the line breaks that allow the largest font size within the box, and that size.
function fitText(
  title: string,
  face: Face,
  { width, height, max }: { width: number; height: number; max: number },
): Lines {
  const words = title
    .split(' ')
    .flatMap((word) => (word.length > 20 ? splitWord(word, Math.ceil(word.length / 14)) : word));
  let best: Lines = { lines: [], size: 0 };
  for (let n = 1; n <= Math.min(words.length, 7); n++) {
    const lines = wrapWords(words, n, face);
    const size = round(Math.min(max, height / lines.length / 1.1, ...lines.map((line) => width / measure(line, face))));
    if (size > best.size * 1.05) best = { lines, size };
  }
  return best;
}

function text(
  line: string,
  { x, y, size, face, fill, weight, anchor, length }: TextStyle & { x: number; y: number; size: number },
): Shape {
  const attributes: Attributes = { x: round(x), y: round(y), fontSize: round(size), fontFamily: FACES[face], fill };
  if (weight) attributes.fontWeight = weight;
  if (anchor) attributes.textAnchor = anchor;
  else if (RIGHT_TO_LEFT.test(line)) Object.assign(attributes, { x: WIDTH - x, direction: 'rtl' });
  if (length) Object.assign(attributes, { textLength: round(length), lengthAdjust: 'spacingAndGlyphs' });
  return ['text', attributes, line];
}

// Stacks lines vertically. Reduces the font size of a line that is too wide, such as a long name.
function column(
  lines: string[],
  {
    y,
    lineHeight,
    size,
    width = COLUMN,
    ...style
  }: TextStyle & { x: number; y: number; lineHeight: number; size: number; width?: number },
): Shape[] {
  return lines.map((line, i) =>
    text(line, { ...style, y: y + lineHeight * (i + 1), size: Math.min(size, width / measure(line, style.face)) }),
  );
}

// Draws title and authors at the top. `bottom` is the y coordinate where they end.
function heading(
  name: string,
  authors: string[],
  fill: string,
  { height, max }: { height: number; max: number },
): { bottom: number; shapes: Shape[] } {
  const { lines, size } = fitText(name, 'inter', { width: COLUMN, height, max });
  const lineHeight = size * 1.13;
  const authorLines = credits(authors);
  const titleBottom = MARGIN + lineHeight * lines.length;
  return {
    bottom: titleBottom + 12 * authorLines.length,
    shapes: [
      ...column(lines, { x: MARGIN, y: MARGIN - 4, size, lineHeight, face: 'inter', weight: 700, fill }),
      ...column(authorLines, { x: MARGIN, y: titleBottom, size: 10, lineHeight: 12, face: 'inter', fill }),
    ],
  };
}

// Draws the authors at the bottom.
function authorFooter(authors: string[], height: number, fill: string): Shape[] {
  const authorLines = credits(authors);
  return column(authorLines, {
    x: MARGIN,
    y: height - MARGIN - 12 * authorLines.length,
    size: 10.5,
    lineHeight: 12,
    face: 'inter',
    weight: 600,
    fill,
  });
}

// Returns one line per author, or a single line of surnames for four or more authors.
const credits = (authors: string[]) =>
  authors.length < 4 ? authors : [authors.map((author) => author.split(' ').at(-1)).join(', ')];

// ---- Helpers ----

const baseLetter = (letter: string) => letter.normalize('NFD')[0];
const clamp = (n: number, low: number, high: number) => Math.max(low, Math.min(high, n));
const round = (n: number) => Math.round(n * 100) / 100;
const sum = (numbers: number[]) => numbers.reduce((a, b) => a + b, 0);
const pick = <T>(list: T[], random: Random) => list[Math.floor(random() * list.length)];

// 32-bit FNV-1a over the code points, followed by a mixing step.
function hash(text: string): number {
  let h = 2166136261;
  for (const letter of text) h = Math.imul(h ^ letter.codePointAt(0)!, 16777619);
  h = Math.imul(h ^ (h >>> 15), 2246822507);
  return (h ^ (h >>> 13)) >>> 0;
}

// Returns a deterministic generator (Mulberry32) of numbers in [0, 1).
function createRandom(seed: string): Random {
  let state = hash(seed);
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let t = Math.imul(state ^ (state >>> 15), state | 1);
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
    return ((t ^ (t >>> 14)) >>> 0) / 2 ** 32;
  };
}
