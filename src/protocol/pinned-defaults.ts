/** Replaces the defaults of the bundled modes in runs that must repeat exactly, however those defaults change. */
import type { Mode, Settings } from './mode.ts'

/** By the name of a bundled mode: the values that replace its defaults. */
export type ModeDefaults = Readonly<Record<string, Settings>>

/** The values that a challenge and a schedule get for the settings that they do not name. */
export const PINNED_DEFAULTS: ModeDefaults = { dynamo: { routing: 'basic' }, memcache: { routing: 'basic' } }

/** A user's file may bear the name of a bundled protocol, but it has its own settings. */
export function defaultsForMode({ name, source }: Pick<Mode, 'name' | 'source'>, defaults: ModeDefaults): Settings {
  return (source === undefined ? defaults[name] : undefined) ?? {}
}
