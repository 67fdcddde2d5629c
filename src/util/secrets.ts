/** The texts that a run keeps out of its programs' output: the servers' password, the user's credentials, and what a login learns. */

const PASSWORD_MASK = 'PASSWORD'
export const SECRET_MASK = 'SECRET'
/** A shorter text is part of too many words and numbers. Secrets are indexed by this many first characters. */
const MIN_LENGTH = 4
/** Some applications send a new cookie with every answer, so only so many of those are remembered. */
const MAX_SHORT_LIVED = 20_000
/** A shorter part of a secret, such as a brace of a key file, is not secret by itself. */
const MIN_PART_LENGTH = 10
/** A word of this length, with a digit, is taken for a random token. */
const TOKEN = /[\w-]{20,}/g

export class Secrets {
  readonly #password: string | RegExp | null
  readonly #credentials: RegExp
  readonly #byStart = new Map<string, Set<string>>()
  readonly #shortLived = new Set<string>()
  /** An application may print a token that the lab never receives, as when a login fails halfway. It is as long as the known ones. */
  readonly #tokenLengths = new Set<number>()
  #learners = 0
  #delayed: (() => void)[] = []

  constructor(password: string | RegExp | null = null, ofLogin: readonly string[] = [], credentials: readonly string[] = []) {
    this.#password = password
    this.#credentials = new RegExp(patternOf(credentials), 'g')
    for (const secret of ofLogin) this.add(secret)
  }

  add(secret: string): void {
    for (const token of secret.match(TOKEN) ?? []) this.#tokenLengths.add(token.length)
    for (const form of formsOf(secret)) {
      const start = form.slice(0, MIN_LENGTH)
      this.#byStart.set(start, (this.#byStart.get(start) ?? new Set<string>()).add(form))
    }
  }

  /** Adds a secret that may be forgotten once many newer ones have come. */
  addShortLived(secret: string): void {
    if (this.#byStart.get(secret.slice(0, MIN_LENGTH))?.has(secret) === true) return
    this.add(secret)
    if (this.#shortLived.add(secret).size <= MAX_SHORT_LIVED) return
    const [oldest = ''] = this.#shortLived
    this.#shortLived.delete(oldest)
    for (const form of formsOf(oldest)) {
      const start = form.slice(0, MIN_LENGTH)
      this.#byStart.get(start)?.delete(form)
      if (this.#byStart.get(start)?.size === 0) this.#byStart.delete(start)
    }
  }

  mask(text: string, passwordMask = PASSWORD_MASK): string {
    return this.maskPassword(this.maskAdded(text), passwordMask)
  }

  maskPassword(text: string, mask = PASSWORD_MASK): string {
    return this.#password === null ? text : text.replaceAll(this.#password, mask)
  }

  /** Masks all but the password, which the prompt shows to the user. */
  maskAdded(text: string): string {
    return this.maskLogin(text).replace(this.#credentials, SECRET_MASK)
  }

  /** Masks what a login sends and receives. Overlapping secrets become one mask. */
  maskLogin(text: string): string {
    if (this.#byStart.size === 0) return text
    let masked = ''
    let end = 0
    for (let at = 0; at + MIN_LENGTH <= text.length; at++) {
      for (const secret of this.#byStart.get(text.slice(at, at + MIN_LENGTH)) ?? []) {
        if (!text.startsWith(secret, at)) continue
        if (at >= end) masked += text.slice(end, at) + SECRET_MASK
        end = Math.max(end, at + secret.length)
      }
    }
    const isToken = (word: string): boolean => this.#tokenLengths.has(word.length) && /\d/.test(word) && word !== this.#password
    return (masked + text.slice(end)).replace(TOKEN, (word) => (isToken(word) ? SECRET_MASK : word))
  }

  /** Runs work that adds secrets. An application may print a token before its answer with that token arrives. */
  async learn<T>(work: () => Promise<T>): Promise<T> {
    this.#learners++
    try {
      return await work()
    } finally {
      if (--this.#learners === 0) for (const show of this.#delayed.splice(0)) show()
    }
  }

  /** Calls `show` at once, or as soon as no `learn` is under way. */
  whenKnown(show: () => void): void {
    if (this.#learners === 0) show()
    else this.#delayed.push(show)
  }
}

/** Decodes the percent escapes of a text; a malformed text stays as it is. */
export function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

/** Returns the source of a regular expression that matches each form of these secrets, and nothing if there is none. */
export function patternOf(secrets: readonly string[]): string {
  // Output is masked line by line, so each line of a private key is a secret too.
  const lines = secrets.flatMap((secret) => secret.split(/\r?\n/).filter(({ length }) => length >= MIN_PART_LENGTH))
  const longestFirst = [...new Set([...secrets, ...lines].flatMap(formsOf))].sort((a, b) => b.length - a.length)
  const escaped = (text: string): string => text.replace(/[^\w\s]/g, '\\$&')
  // An excerpt of a program's line may end inside a secret.
  const cut = longestFirst.flatMap((form) =>
    form.length > MIN_PART_LENGTH ? `${escaped(form.slice(0, MIN_PART_LENGTH))}\\S{0,400}(?=…)` : [],
  )
  // Encoders of URLs and forms differ in which characters they escape.
  const anyEncoding = (char: string): string =>
    `(?:${escaped(char)}|${char === ' ' ? '\\+|' : ''}(?:%[\\dA-Fa-f]{2}){${new TextEncoder().encode(char).length}})`
  const encoded = secrets.flatMap((secret) => (secret.length >= MIN_LENGTH && /\W/.test(secret) ? secret.replace(/\W/gu, anyEncoding) : []))
  return [...longestFirst.map(escaped), ...encoded, ...cut].join('|') || '(?!)'
}

/** Returns the secret as it appears in plain text, a URL, a form, JSON, JSON within JSON, and the single quotes of YAML and a shell. */
function formsOf(secret: string): string[] {
  const inJson = (text: string): string => JSON.stringify(text).slice(1, -1)
  const inUrl = encodeURIComponent(secret.toWellFormed())
  const forms = [secret, percentDecoded(secret), inUrl, inUrl.replaceAll('%20', '+'), inJson(secret), inJson(inJson(secret))]
  const quoted = forms.flatMap((form) => (form.includes("'") ? [form.replaceAll("'", "''"), form.replaceAll("'", "'\\''")] : []))
  return [...forms, ...quoted].filter(({ length }) => length >= MIN_LENGTH)
}
