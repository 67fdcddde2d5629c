/**
 * The colour palettes. They use only those of the 256 terminal colours that themes do not redefine. Contrast is at least 4.5:1 (WCAG 2), so
 * that text is readable on a projector.
 */

/** One of six neutral colours that tell things such as terms and nodes apart, without implying good or bad. */
type Hue = `hue${0 | 1 | 2 | 3 | 4 | 5}`
type Severity = 'good' | 'warn' | 'bad'

/** A text style named by its meaning. A `-badge` style uses the colour as the background. */
export type Tone = 'plain' | 'dim' | 'bold' | 'accent' | 'reverse' | Severity | Hue | `${Severity}-badge`

/** The available palettes. `sixteen` is for 16-colour terminals, which define the actual colours themselves. */
export type PaletteName = 'dark' | 'light' | 'sixteen'

export type Palette = Readonly<Record<Tone, string>>

/** Tones that use the terminal's default colours in every palette. */
const DEFAULT_COLOUR_TONES = { plain: '', bold: '1', reverse: '7' } as const

const text = (colour: number): string => `38;5;${colour}`
const badge = (colour: number, background: number): string => `38;5;${colour};48;5;${background}`
const BLACK = 16
const WHITE = 231

export const palettes: Readonly<Record<PaletteName, Palette>> = {
  dark: {
    ...DEFAULT_COLOUR_TONES,
    dim: text(247),
    good: text(114),
    warn: text(221),
    bad: text(210),
    accent: text(80),
    'good-badge': badge(BLACK, 114),
    'warn-badge': badge(BLACK, 221),
    'bad-badge': badge(BLACK, 210),
    hue0: text(111),
    hue1: text(176),
    hue2: text(80),
    hue3: text(153),
    hue4: text(219),
    hue5: text(159),
  },
  light: {
    ...DEFAULT_COLOUR_TONES,
    dim: text(241),
    good: text(22),
    warn: text(94),
    bad: text(124),
    accent: text(24),
    'good-badge': badge(WHITE, 22),
    'warn-badge': badge(WHITE, 94),
    'bad-badge': badge(WHITE, 124),
    hue0: text(25),
    hue1: text(90),
    hue2: text(23),
    hue3: text(57),
    hue4: text(127),
    hue5: text(58),
  },
  sixteen: {
    ...DEFAULT_COLOUR_TONES,
    dim: '2',
    good: '32',
    warn: '33',
    bad: '31',
    accent: '36',
    // Badges use black text: reverse video would be unreadable on a light background.
    'good-badge': '30;42',
    'warn-badge': '30;43',
    'bad-badge': '30;41',
    hue0: '34',
    hue1: '35',
    hue2: '36',
    hue3: '94',
    hue4: '95',
    hue5: '96',
  },
}
