/** Reads from the events of 0.4.0 and earlier what they had only in their text. Those texts can no longer change. */
import type { LabEvent } from '../../../events/event-types.ts'
import type { Settings } from '../../../protocol/mode.ts'

export function withFieldsOfToday(event: LabEvent): LabEvent {
  const { type, text = '', sides } = event
  if ((type !== 'fault' && type !== 'undone') || sides !== undefined) return event
  const author = ['chaos', 'lab'].find((name) => text.startsWith(`${name}: `)) ?? 'person'
  // The end of `sleep … for=` had no command.
  const woken = text.endsWith(' woke') ? `wake ${text.slice(0, -' woke'.length)}` : undefined
  // `undo` was followed by the text of its fault.
  const isUndo = typeof event.command === 'string' && event.command.startsWith('undo ')
  return { command: woken, ...event, ...(isUndo && { resolved: 'undo' }), author }
}

/** Returns the names of the settings in which a value was masked. */
export function maskedSettingsOf({ driver, settings, maskedSettings }: LabEvent): readonly string[] {
  if (Array.isArray(maskedSettings)) return maskedSettings
  const ofApplication = Object.entries(settings as Settings).filter(([name]) => driver !== undefined && name.startsWith('app'))
  return ofApplication.flatMap(([name, value]) => (/\bSECRET\b/.test(value) ? name : []))
}
