/** Implements `LabClient.transaction` of the TypeScript API on top of the commands `begin`, `commit` and `abort`. */

import type * as Api from '../api-types.ts'
import { checkOperands, checkOptionNames } from './argument-checks.ts'

export class TransactionFailure extends Error implements Api.TransactionFailure {
  // Set the class name explicitly, because minification of the bundle renames the class.
  static override readonly name = 'TransactionFailure'
  override readonly name: string = 'TransactionFailure'
  readonly status: 'fail' | 'unknown'
  readonly code: string

  constructor(...[status, code, message]: ConstructorParameters<typeof Api.TransactionFailure>) {
    super(message)
    this.status = status
    this.code = code
  }
}

type Words = readonly [string, ...(string | number)[]]

/** Runs a command in one transaction. Resolves to null, without running it, if that transaction is no longer open. */
type RunInTransaction = (words: Words, options: object) => Promise<Api.Answer | null>

export interface TransactionClient {
  begin(options: object): Promise<{ readonly answer: Api.Answer; readonly run: RunInTransaction }>
  /** Waits for a random time of at most `maxMs`. */
  pause(maxMs: number): Promise<void>
}

const OPTION_NAMES: readonly (keyof Api.TransactionOptions)[] = ['isolation', 'readOnly', 'retries', 'timeout']
const DEFAULT_RETRIES = 5
const CONFLICT_CODES: readonly string[] = ['conflict', 'wounded']
/** The pause before a retry is random, so that two transactions do not collide again. Its upper bound doubles from the first to the maximum. */
const FIRST_BACKOFF_MS = 10
const MAX_BACKOFF_MS = 500

export async function runTransaction<T>(
  client: TransactionClient,
  body: (tx: Api.Transaction) => T | Promise<T>,
  options: Api.TransactionOptions = {},
): Promise<T> {
  if (typeof body !== 'function')
    throw new TypeError('the first argument of transaction() must be a function. Pass options as the second argument')
  checkOptionNames('transaction', options, OPTION_NAMES)
  const { isolation, readOnly, timeout, retries = DEFAULT_RETRIES } = options
  if (readOnly !== undefined && typeof readOnly !== 'boolean')
    throw new TypeError(`readOnly must be true or false, not ${JSON.stringify(readOnly)}`)
  if (!Number.isSafeInteger(retries) || retries < 0) throw new RangeError(`retries must be a non-negative integer, not ${retries}`)
  for (let retry = 0; ; retry++) {
    const { answer, run } = await client.begin({ isolation, 'read-only': readOnly, timeout })
    if (answer.status !== 'ok') throw failureOf('begin', answer)
    const attempt = new TransactionAttempt(run, timeout)
    try {
      return await attempt.run(body)
    } catch (error) {
      if (!attempt.hasLostConflict || retry === retries) throw error
    }
    await client.pause(Math.min(MAX_BACKOFF_MS, FIRST_BACKOFF_MS * 2 ** retry))
  }
}

/** One run of a transaction's body, from just after `begin` to its commit or abort. */
class TransactionAttempt {
  readonly #runCommand: RunInTransaction
  readonly #timeout: string | undefined
  /** The steps run one after another, so that the commit follows even those that the body did not await. */
  #lastStep: Promise<unknown> = Promise.resolve()
  #failure: unknown = null
  #hasBodyEnded = false

  constructor(runCommand: RunInTransaction, timeout: string | undefined) {
    this.#runCommand = runCommand
    this.#timeout = timeout
  }

  /** Whether the transaction certainly did not commit, because of another transaction. */
  get hasLostConflict(): boolean {
    const failure = this.#failure
    return failure instanceof TransactionFailure && failure.status === 'fail' && CONFLICT_CODES.includes(failure.code)
  }

  async run<T>(body: (tx: Api.Transaction) => T | Promise<T>): Promise<T> {
    try {
      let result: T
      try {
        result = await body(this.#methods())
      } finally {
        this.#hasBodyEnded = true
        await this.#lastStep
      }
      await this.#send(['commit'])
      return result
    } finally {
      await this.#runCommand(['abort'], { timeout: this.#timeout })
    }
  }

  #methods(): Api.Transaction {
    return {
      get: (key) => this.#step(['get', key], ({ value }) => value ?? null),
      put: (key, value) => this.#step(['put', key, value], () => {}),
      del: (key) => this.#step(['del', key], () => {}),
      add: (key, amount) => this.#step(['add', key, amount], ({ value }) => String(value)),
      mul: (key, factor) => this.#step(['mul', key, factor], ({ value }) => String(value)),
      append: (key, text) => this.#step(['append', key, text], ({ value }) => String(value)),
    }
  }

  #step<R>(words: Words, resultOf: (answer: Api.Answer) => R): Promise<R> {
    if (this.#hasBodyEnded) return Promise.reject(endedFailure(words[0]))
    const step = this.#lastStep.then(() => this.#send(words)).then(resultOf)
    this.#lastStep = step.catch(() => {})
    return step
  }

  /** After one failure nothing more is sent, so a transaction never commits without one of its steps. */
  async #send(words: Words): Promise<Api.Answer> {
    try {
      if (this.#failure !== null) throw this.#failure
      checkOperands(words[0], words.slice(1))
      // `recover` and `reset` end open transactions. A write that was sent afterwards would take effect on its own.
      const answer = await this.#runCommand(words, { timeout: this.#timeout })
      if (answer === null) throw endedFailure(words[0])
      if (answer.status !== 'ok') throw failureOf(words[0], answer)
      return answer
    } catch (error) {
      this.#failure = error
      throw error
    }
  }
}

/** Only an unanswered commit leaves the outcome unknown. After any other failure the transaction is aborted. */
function failureOf(command: string, { status, code, text }: Api.Answer): TransactionFailure {
  const isUnknown = command === 'commit' && status === 'unknown'
  return new TransactionFailure(isUnknown ? 'unknown' : 'fail', code ?? status, `${command}: ${text ?? status}`)
}

function endedFailure(command: string): TransactionFailure {
  return new TransactionFailure('fail', 'no-transaction', `${command}: the transaction has already ended`)
}
