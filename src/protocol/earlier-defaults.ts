/**
 * The settings with which the built-in modes behave as in version 0.7.0. What must replay exactly gets them instead of the defaults: a
 * challenge, a link of that version, a transcript, and a schedule that does not name them.
 */
import type { Mode, Settings } from './mode.ts'

const EARLIER_DEFAULTS: ReadonlyMap<string, Settings> = new Map([
  ['dynamo', { routing: 'basic' }],
  ['memcache', { routing: 'basic' }],
])

/** A user's file may bear the name of a bundled protocol, but it has its own settings. */
export function earlierDefaultsOf({ name, source }: Pick<Mode, 'name' | 'source'>): Settings {
  return (source === undefined ? EARLIER_DEFAULTS.get(name) : undefined) ?? {}
}
