/** Finds known secrets in a text by literal search. The cost grows with the text, and not with the number or the length of the secrets. */
import { type Span, spansBeforeUnescaping, unescaped } from './unescaped-text.ts'

const SECRET_MASK = 'SECRET'
/** A shorter text is part of too many words and numbers. Secrets are indexed by this many first characters. */
const MIN_LENGTH = 4
/** A shorter part of a secret, such as a brace of a key file, is not secret by itself. */
const MIN_PART_LENGTH = 10
/** A longer secret is searched in pieces, so that it is also found where a log has wrapped or cut it. */
const MAX_WHOLE_LENGTH = 64
const PIECE_LENGTH = 24
/** How far before a secret its label may begin. */
const LABEL_REACH = 160
const ANYWHERE = /$/

interface Match extends Span {
  readonly labels: ReadonlySet<RegExp>
}

export class SecretIndex {
  /** Maps the code of a form's first characters to the forms that begin so, and each form to its labels. */
  readonly #byStart = new Map<number, Map<string, Set<RegExp>>>()

  /** With a `label`, which must end in `$`, the secret counts only as a whole word behind a text that matches it. */
  add(secret: string, label?: RegExp): void {
    for (const form of label === undefined ? searchedPartsOf(secret) : formsOf(secret)) {
      const code = startCode(form, 0)
      const forms = this.#byStart.getOrInsertComputed(code, () => new Map())
      const labels = forms.getOrInsertComputed(form, () => new Set())
      labels.add(label ?? ANYWHERE)
    }
  }

  delete(secret: string): void {
    for (const form of searchedPartsOf(secret)) {
      const code = startCode(form, 0)
      this.#byStart.get(code)?.delete(form)
      if (this.#byStart.get(code)?.size === 0) this.#byStart.delete(code)
    }
  }

  has(secret: string): boolean {
    return searchedPartsOf(secret).every((form) => this.#byStart.get(startCode(form, 0))?.has(form))
  }

  spansIn(text: string): Span[] {
    if (this.#byStart.size === 0) return []
    // The text as it is counts too, since a backslash or percent sign before a secret would change its first characters.
    const asWritten = this.#matchesIn(text)
    const quoted = this.#matchesIn(unescaped(text))
    const placed = spansBeforeUnescaping(text, quoted).map((span, at) => ({ ...(quoted[at] as Match), ...span }))
    return [...asWritten, ...placed].filter((match) => match.labels.has(ANYWHERE) || isBehindLabel(text, match))
  }

  #matchesIn(text: string): Match[] {
    const matches: Match[] = []
    for (let start = 0; start + MIN_LENGTH <= text.length; start++) {
      const forms = this.#byStart.get(startCode(text, start))
      if (forms === undefined) continue
      for (const [form, labels] of forms) {
        const length = matchedLength(text, start, form)
        if (length > 0) matches.push({ start, end: start + length, labels })
      }
    }
    return matches
  }
}

/** Replaces each span. Spans that overlap or touch become one mask. */
export function withMasks(text: string, spans: readonly Span[]): string {
  let masked = ''
  let copied = 0
  for (const { start, end } of merged(spans)) {
    masked += text.slice(copied, start) + SECRET_MASK
    copied = end
  }
  return masked + text.slice(copied)
}

function merged(spans: readonly Span[]): Span[] {
  const result: { start: number; end: number }[] = []
  for (const { start, end } of spans.toSorted((a, b) => a.start - b.start)) {
    const last = result.at(-1)
    if (last !== undefined && start <= last.end) last.end = Math.max(last.end, end)
    else result.push({ start, end })
  }
  return result
}

function startCode(text: string, at: number): number {
  let code = 0
  for (let offset = 0; offset < MIN_LENGTH; offset++) code = (code << 7) | (text.charCodeAt(at + offset) & 0x7f)
  return code
}

/** Returns 0 if the form is not at this place. An excerpt that ends in `…` may have cut it. */
function matchedLength(text: string, start: number, form: string): number {
  let length = 0
  while (length < form.length && text[start + length] === form[length]) length++
  const isCut = length >= MIN_PART_LENGTH && text[start + length] === '…'
  return length === form.length || isCut ? length : 0
}

function isBehindLabel(text: string, { start, end, labels }: Match): boolean {
  if (/\w\w/.test(text.slice(end - 1, end + 1))) return false
  const before = text.slice(Math.max(0, start - LABEL_REACH), start)
  return [...labels].some((label) => label.test(before))
}

function formsOf(secret: string): string[] {
  return [secret, unescaped(secret)].filter(({ length }) => length >= MIN_LENGTH)
}

/** Output is masked line by line, so each line of a private key is a secret too. */
function searchedPartsOf(secret: string): string[] {
  const lines = secret.split(/\r?\n/).filter(({ length }) => length >= MIN_PART_LENGTH)
  return [...new Set([secret, ...lines])].flatMap(formsOf).flatMap(piecesOf)
}

/** The pieces overlap, so that they become one mask even where quotes stand between them. */
function piecesOf(form: string): string[] {
  if (form.length <= MAX_WHOLE_LENGTH) return [form]
  const pieces = [form.slice(-PIECE_LENGTH)]
  for (let at = 0; at + PIECE_LENGTH < form.length; at += PIECE_LENGTH - 1) pieces.push(form.slice(at, at + PIECE_LENGTH))
  return pieces
}
