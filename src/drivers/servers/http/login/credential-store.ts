/**
 * Holds the credentials that all clients share, and performs an operation again if its login was lost.
 * Each copy has its own entry, since a session may live in the memory of one copy. The copies share credentials for as long as they accept
 * them, since a new login may also end the user's earlier one.
 */
import type { EndpointId } from '../../../../protocol/machine.ts'
import type { Outcome } from '../../types.ts'
import { CookieJar } from './cookie-jar.ts'
import type { Login } from './login.ts'
import type { Credentials } from './step-runner.ts'

/** The pause after a login that did not help. It doubles up to the maximum, which bounds what the lab adds to an outage. */
const FIRST_PAUSE_MS = 250
const MAX_PAUSE_MS = 2_000
/** An operation is tried with the copy's credentials, with the newest of another copy, and after a new login. */
const MAX_ATTEMPTS = 3

export interface Attempt {
  readonly outcome: Outcome
  /** `blank`: a read found none of the writes, which is how some applications answer a client that they do not know. */
  readonly access: 'granted' | 'refused' | 'blank'
}

interface Entry {
  credentials: Credentials
  /** Whether the copy has restarted since its last login. */
  hasRestarted: boolean
  pauseMs: number
  nextLoginMs: number
  problem: string | null
}

export class CredentialStore {
  readonly login: Login
  readonly #first: Credentials = { values: new Map(), jar: new CookieJar() }
  readonly #entries = new Map<EndpointId, Entry>()
  #newest = this.#first
  #renewal: Promise<void> | null = null
  #hasStarted = false

  constructor(login: Login) {
    this.login = login
  }

  keepSetupOutput(output: string): void {
    this.login.keepPrinted(output, this.#first)
  }

  /** Rejects with EnvironmentFailure. */
  async start(copy: EndpointId): Promise<void> {
    await this.login.runFirst(copy, this.#first)
    this.#hasStarted = true
  }

  noteRestart(copy: EndpointId): void {
    if (this.#hasStarted) this.#entryOf(copy).hasRestarted = true
  }

  async perform(copy: EndpointId, signal: AbortSignal, attempt: (credentials: Credentials) => Promise<Attempt>): Promise<Outcome> {
    const entry = this.#entryOf(copy)
    for (let attempts = 1; ; attempts++) {
      const used = entry.credentials
      const { outcome, access } = await attempt(used)
      const isSuspect = access === 'blank' && (entry.hasRestarted || entry.credentials !== used)
      if (access !== 'refused' && !isSuspect) {
        if (outcome.outcome === 'ok') Object.assign(entry, { pauseMs: FIRST_PAUSE_MS, nextLoginMs: 0, problem: null })
        return outcome
      }
      if (attempts < MAX_ATTEMPTS && this.login.canRenew) await this.#replace(copy, entry, used)
      if (entry.credentials === used || attempts === MAX_ATTEMPTS || signal.aborted) return withProblem(outcome, entry.problem)
    }
  }

  /** Leaves the credentials as they are if a login is not due yet, or fails. They may work again once the database is back. */
  async #replace(copy: EndpointId, entry: Entry, refused: Credentials): Promise<void> {
    await this.#renewal
    if (entry.credentials !== refused) return
    if (this.#newest !== refused) entry.credentials = this.#newest
    else if (performance.now() >= entry.nextLoginMs) {
      this.#renewal ??= this.#renew(copy, entry).finally(() => {
        this.#renewal = null
      })
      await this.#renewal
      entry.credentials = this.#newest
    }
  }

  async #renew(copy: EndpointId, entry: Entry): Promise<void> {
    const { credentials, problem } = await this.login.renew(copy, entry.credentials)
    entry.problem = problem
    entry.nextLoginMs = performance.now() + entry.pauseMs
    entry.pauseMs = Math.min(MAX_PAUSE_MS, 2 * entry.pauseMs)
    if (credentials === null) return
    this.#newest = credentials
    entry.credentials = credentials
    entry.hasRestarted = false
  }

  #entryOf(copy: EndpointId): Entry {
    const unused = { credentials: this.#first, hasRestarted: false, pauseMs: FIRST_PAUSE_MS, nextLoginMs: 0, problem: null }
    return this.#entries.getOrInsert(copy, unused)
  }
}

/** A blank read after a failed login proves no loss, so it fails too. */
function withProblem(outcome: Outcome, problem: string | null): Outcome {
  if (problem === null) return outcome
  const failed = `the login failed too: ${problem}`
  if (outcome.outcome === 'ok') return { outcome: 'fail', code: 'login', why: `the read lists no write, and ${failed}` }
  const answer = outcome.facts?.answer
  return { ...outcome, why: `${outcome.why}; ${failed}`, ...(answer !== undefined && { facts: { answer: `${answer}; ${failed}` } }) }
}
