/** A tagged template for HTML that escapes every interpolated value unless it is already `Html`. The output is also well-formed XML. */

import { escapeJsonControls } from '../../util/control-characters.ts'
import type { CreateElement } from '../diagram/space-time-diagram.ts'
import { escapeMarkup } from '../markup-escaping.ts'

export class Html {
  readonly source: string

  constructor(source: string) {
    this.source = source
  }
}

export type HtmlPart = string | number | Html | null | readonly HtmlPart[]

/** Escapes a string for use in HTML text or quoted attribute values. */
export function escapeHtml(text: string): string {
  return escapeMarkup(text, /[&<>"']/g)
}

export function html(literals: TemplateStringsArray, ...parts: readonly HtmlPart[]): Html {
  return new Html(literals.map((literal, at) => literal + serialise(parts[at] ?? null)).join(''))
}

/** Creates an element for code that also builds elements in a browser. An undefined attribute is left out. */
export const element: CreateElement<Html> = (tag, attributes, ...children) => {
  const written = Object.entries(attributes).map(([name, value]) => (value === undefined ? null : html` ${name}="${value}"`))
  return html`<${tag}${written}>${children}</${tag}>`
}

function serialise(part: HtmlPart): string {
  if (part === null) return ''
  if (part instanceof Html) return part.source
  if (typeof part === 'object') return part.map(serialise).join('')
  return escapeHtml(String(part))
}

/** Serialises JSON for a script element, escaping `<` so that the data cannot close the element. */
export function jsonInScript(value: unknown): Html {
  return new Html(escapeJsonControls(JSON.stringify(value)).replaceAll('<', '\\u003c'))
}

export const EMPTY_HTML = new Html('')

/** The most characters shown of an event or command. Its text may contain a stored value of up to 64 kB. */
export const MAX_LINE_CHARS = 400

export function truncateText(text: string, maxChars: number): string {
  return text.length <= maxChars ? text : `${text.slice(0, maxChars - 1)}…`
}

export function slug(name: string): string {
  return name.replace(/[^\w-]+/g, '-')
}
