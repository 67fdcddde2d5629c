import { escapeControls } from '../util/control-characters.ts'

const ENTITIES: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' }

/** Escapes HTML or XML. XML 1.0 cannot represent most control characters, so they become visible escape sequences. */
export function escapeMarkup(text: string, special: RegExp): string {
  return escapeControls(text).replace(special, (char) => ENTITIES[char] ?? characterReference(char))
}

export function characterReference(char: string): string {
  return `&#${char.charCodeAt(0)};`
}
