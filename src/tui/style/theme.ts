/** Selects the colour theme. An explicit choice wins; otherwise the palette follows the background colour that the terminal reports. */
import { isLight, isLightByColorFgBg, type RgbColour } from '../terminal/background-colour.ts'
import type { PaletteName } from './palette.ts'
import type { Style } from './styled-text.ts'

type Environment = Readonly<Record<string, string | undefined>>

/** The themes that the user can choose. `auto` asks the terminal for its background colour. */
export const themes = ['auto', 'light', 'dark'] as const
export type Theme = (typeof themes)[number]

/** Values of `TERM` that support at most 16 colours. */
const SIXTEEN_COLOUR_TERMS = /^(?:linux|ansi|cygwin|vt\d+.*|.*-16color)$/

/** The style for an interactive terminal. A non-empty `NO_COLOR` disables colours. */
export function styleFromEnvironment(env: Environment): Style {
  return { colour: (env.NO_COLOR ?? '') === '', weights: true, ascii: env.TERM === 'linux', palette: paletteOf(env) }
}

function paletteOf(env: Environment): PaletteName {
  const theme = themeOf(env)
  if (SIXTEEN_COLOUR_TERMS.test(env.TERM ?? '')) return 'sixteen'
  if (theme !== 'auto') return theme
  return isLightByColorFgBg(env.COLORFGBG) === true ? 'light' : 'dark'
}

/** Reads the theme from `SPLITBRAIN_THEME`. An unrecognised value means `auto`. */
function themeOf({ SPLITBRAIN_THEME: requested }: Environment): Theme {
  return themes.find((theme) => theme === requested) ?? 'auto'
}

export function withTheme(env: Environment, theme: Theme | undefined): Environment {
  return theme === undefined ? env : { ...env, SPLITBRAIN_THEME: theme }
}

/** Background colours already reported by each terminal, so that a second screen starts with the right palette. */
const knownBackgrounds = new WeakMap<object, RgbColour>()

export class TerminalTheme {
  readonly #terminal: object
  readonly #isAutoDetected: boolean
  #style: Style

  /** `terminal` is the cache key for the background colour: pass the same output stream for every screen. */
  constructor(env: Environment, terminal: object, overrides: Partial<Style> = {}) {
    this.#terminal = terminal
    const style = styleFromEnvironment(env)
    this.#style = { ...style, ...overrides }
    this.#isAutoDetected = themeOf(env) === 'auto' && style.colour && style.palette !== 'sixteen'
    const background = knownBackgrounds.get(terminal)
    if (background !== undefined) this.setBackground(background)
  }

  get style(): Style {
    return this.#style
  }

  /** Whether the background colour is still unknown and could change the palette. */
  get needsBackground(): boolean {
    return this.#isAutoDetected && !knownBackgrounds.has(this.#terminal)
  }

  setBackground(background: RgbColour): void {
    knownBackgrounds.set(this.#terminal, background)
    if (this.#isAutoDetected) this.#style = { ...this.#style, palette: isLight(background) ? 'light' : 'dark' }
  }
}
