/** The user's choices for the page. If the browser refuses storage, they last until the page is closed. */
import type { ColourScheme } from '../messages.ts'

type Preference = 'scheme' | 'screen-reader'

export const SYSTEM_IS_DARK = matchMedia('(prefers-color-scheme: dark)')
const chosen = new Map<Preference, string>()

export function readPreference(name: Preference): string | null {
  try {
    return chosen.get(name) ?? localStorage.getItem(`splitbrain/${name}`)
  } catch {
    return null
  }
}

export function storePreference(name: Preference, value: string): void {
  chosen.set(name, value)
  try {
    localStorage.setItem(`splitbrain/${name}`, value)
  } catch {
    // `chosen` has it.
  }
}

export function preferredScheme(): ColourScheme {
  const scheme = readPreference('scheme')
  if (scheme === 'light' || scheme === 'dark') return scheme
  return SYSTEM_IS_DARK.matches ? 'dark' : 'light'
}

/** A choice that equals the system's scheme makes the page follow the system again. */
export function storeScheme(scheme: ColourScheme): void {
  storePreference('scheme', (scheme === 'dark') === SYSTEM_IS_DARK.matches ? 'system' : scheme)
}

export function applyScheme(scheme: ColourScheme): void {
  document.documentElement.dataset.scheme = scheme
}
