/** The texts that a run keeps out of its programs' output: the servers' password, the user's credentials, and what a login learns. */
import { loggedCredentialsIn } from './masking/credential-shapes.ts'
import { SecretIndex, withMasks } from './masking/secret-index.ts'
import type { Span } from './masking/unescaped-text.ts'

const PASSWORD_MASK = 'PASSWORD'
/** Some applications send a new cookie with every answer, so only so many of those are remembered. */
const MAX_SHORT_LIVED = 20_000
/** A word of this length, with a digit, is taken for a random token. */
const TOKEN = /[\w-]{20,}/g

export class Secrets {
  readonly #password: string | RegExp | null
  readonly #credentials: SecretIndex
  readonly #ofLogin = new SecretIndex()
  readonly #shortLived = new Set<string>()
  /** An application may print a token that the lab never receives, as when a login fails halfway. It is as long as the known ones. */
  readonly #tokenLengths = new Set<number>()
  #learners = 0
  #delayed: (() => void)[] = []

  constructor(password: string | RegExp | null = null, ofLogin: readonly string[] = [], credentials = new SecretIndex()) {
    this.#password = password
    this.#credentials = credentials
    for (const secret of ofLogin) this.add(secret)
  }

  add(secret: string): void {
    for (const token of secret.match(TOKEN) ?? []) this.#tokenLengths.add(token.length)
    this.#ofLogin.add(secret)
  }

  /** Adds a secret that may be forgotten once many newer ones have come. */
  addShortLived(secret: string): void {
    if (this.#ofLogin.has(secret)) return
    this.add(secret)
    if (this.#shortLived.add(secret).size <= MAX_SHORT_LIVED) return
    const [oldest = ''] = this.#shortLived
    this.#shortLived.delete(oldest)
    this.#ofLogin.delete(oldest)
  }

  mask(text: string, passwordMask = PASSWORD_MASK): string {
    return this.maskPassword(this.maskAdded(text), passwordMask)
  }

  maskPassword(text: string, mask = PASSWORD_MASK): string {
    return this.#password === null ? text : text.replaceAll(this.#password, mask)
  }

  /** Masks all but the password, which the prompt shows to the user. */
  maskAdded(text: string): string {
    const logged = loggedCredentialsIn(text).filter(({ start, end }) => !this.#isPassword(text.slice(start, end)))
    return withMasks(text, [...this.#loginSpansIn(text), ...this.#credentials.spansIn(text), ...logged])
  }

  /** Masks what a login sends and receives. */
  maskLogin(text: string): string {
    return withMasks(text, this.#loginSpansIn(text))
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

  #loginSpansIn(text: string): Span[] {
    const words = this.#tokenLengths.size === 0 ? [] : [...text.matchAll(TOKEN)]
    const tokens = words.filter(([word]) => this.#tokenLengths.has(word.length) && /\d/.test(word) && !this.#isPassword(word))
    return [...this.#ofLogin.spansIn(text), ...tokens.map(({ 0: word, index }) => ({ start: index, end: index + word.length }))]
  }

  #isPassword(word: string): boolean {
    return this.maskPassword(word, '') === ''
  }
}
