/**
 * Converts the events of format 1, which releases up to 0.8.0 wrote, to today's. Those releases differ among themselves, so each step adds
 * only what an event lacks. Some steps read sentences of those releases, which can no longer change.
 */

import type { EventOf, ImpairedLink, KnownEvent, LabEvent } from '../event-types.ts'
import { withActorAliases } from './alias-migration.ts'

/** Migrates the valid events of one file, which must be given in order. */
export class Format1Migration {
  #hasSettingEvents = false

  migrate(event: LabEvent): readonly LabEvent[] {
    if (event.type === 'setting') this.#hasSettingEvents = true
    // A release that writes `setting` events writes them before the answer of the `set`.
    if (event.type === 'answer' && !this.#hasSettingEvents) return [...settingEventsOf(event as EventOf<'answer'>), event]
    return [withMissingFields(event)]
  }
}

function withMissingFields(event: LabEvent): LabEvent {
  if (event.type === 'stall') return { labMs: event.ms, ...event }
  const known = event as KnownEvent
  switch (known.type) {
    case 'started':
      return withMaskedSettings(known)
    case 'fault':
    case 'undone':
      return withAuthorAndCommand(known)
    case 'copies':
      return { ...known, copies: withActorAliases(known.copies) }
    case 'links':
      return { ...known, bent: known.bent.map(withEffects) }
    default:
      return event
  }
}

/** The first releases recorded a changed setting only as the answer to a command such as `set r=1 w=3`. */
function settingEventsOf({ time, command, answer }: EventOf<'answer'>): readonly LabEvent[] {
  if (answer?.status !== 'ok' || !/^\s*set\s/.test(command)) return []
  return [...command.matchAll(/([a-z][a-z-]*)=(\S+)/g)].map(([, name, value]) => ({ time, type: 'setting', name, value }))
}

/** Releases before 0.5.0 masked only the settings of an application, and did not list them. */
function withMaskedSettings(started: EventOf<'started'>): LabEvent {
  const { driver, settings = {}, maskedSettings } = started
  if (driver === undefined || maskedSettings !== undefined) return started
  const masked = Object.entries(settings).filter(([name, value]) => name.startsWith('app') && /\bSECRET\b/.test(value))
  return { ...started, maskedSettings: masked.map(([name]) => name) }
}

/** Releases before 0.5.0 wrote no `sides`, and named the author only in the text. */
function withAuthorAndCommand(event: EventOf<'fault' | 'undone'>): LabEvent {
  const { text = '', command, sides } = event
  if (sides !== undefined) return event
  const author = ['chaos', 'lab'].find((name) => text.startsWith(`${name}: `)) ?? 'person'
  // The end of `sleep … for=` had no command.
  if (command === undefined && text.endsWith(' woke')) return { ...event, author, command: `wake ${text.slice(0, -' woke'.length)}` }
  // `undo` was followed by the text of its fault.
  if (command?.startsWith('undo ')) return { ...event, author, resolved: 'undo' }
  return { ...event, author }
}

/** The first releases gave a link's effects only in its description, and only a total loss matters to a reader. */
function withEffects(link: ImpairedLink): ImpairedLink {
  if (link.cut) return link
  const losesAll = /(?:^|, )100 % loss/.test(link.words)
  return { held: link.words.startsWith('held'), ...(losesAll && { loss: 1 }), ...link }
}
