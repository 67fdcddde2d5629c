/** Performs one step of a login, and adds its values and cookies to the credentials. */

import type { LoginStep } from '../../../../application/login-steps.ts'
import type { EndpointId } from '../../../../protocol/machine.ts'
import type { HttpRequestTemplate } from '../../../../protocol/mode.ts'
import { isCredentialName } from '../../../../secrets/credential-search.ts'
import type { Secrets } from '../../../../secrets/secrets.ts'
import { messageOf } from '../../../../util/error-message.ts'
import { describeExit } from '../../../../util/io/exit-status.ts'
import { isRecord, parseJson } from '../../../../util/json-path.ts'
import { quotation } from '../../../../util/quotation.ts'
import type { ScriptExit, ScriptRequest } from '../../../driver.ts'
import type { Address } from '../../types.ts'
import { unlessAborted } from '../../waiting.ts'
import { exchange, type HttpAnswer, type HttpRequest, openSocket, redirectOf } from '../exchange.ts'
import { describeAnswer, excerptOf } from '../failures.ts'
import { followRedirects, REDIRECTS, REPEATING_REDIRECTS } from '../redirects.ts'
import { fillCommand, fillRequest, type Values } from '../request-values.ts'
import { is2xx, mayReportError, meetsSuccess } from '../success.ts'
import { type CookieJar, cookiesOf } from './cookie-jar.ts'
import { printedValues, valueOfAnswers, valueOfText } from './kept-values.ts'

const MAX_NAMED_KEYS = 20
const MAX_ANSWER_BYTES = 4 * 1024 * 1024
/** A shorter value, such as the id 7 or the language en-US, is no secret unless its name says so. */
const MIN_SECRET_LENGTH = 8
/** The statuses with which a server asks for the same request later. */
const LATER_STATUSES: readonly number[] = [429, 502, 503, 504]

export interface Credentials {
  readonly values: Map<string, string>
  readonly jar: CookieJar
}

export interface StepContext {
  readonly secrets: Secrets
  /** The run's password, for which `{password}` stands in a step. */
  readonly password: string
  addressOf(copy: EndpointId): Address
  /** Runs a shell line in the application's folder, with the variables of the copy. */
  runCommand(copy: EndpointId, request: Pick<ScriptRequest, 'script' | 'variables' | 'signal' | 'onStdout'>): Promise<ScriptExit>
}

/** Its message is worded to follow the name of the step. */
export class StepFailure extends Error {
  /** Whether the step was not performed, and may succeed later. */
  readonly isTemporary: boolean

  constructor(message: string, isTemporary = false) {
    super(message)
    this.isTemporary = isTemporary
  }
}

export class StepRunner {
  readonly #context: StepContext
  readonly #usedNames: ReadonlySet<string>

  /** Of the values that a command prints, only those in `usedNames` count. Other lines of that form are ordinary output. */
  constructor(context: StepContext, usedNames: ReadonlySet<string>) {
    this.#context = context
    this.#usedNames = usedNames
  }

  /** Resolves to a description of the answer. Rejects with StepFailure. */
  async run({ source, keep }: LoginStep, copy: EndpointId, credentials: Credentials, signal: AbortSignal): Promise<string> {
    try {
      if ('command' in source) return await this.#runCommand(source.command, keep, copy, credentials, signal)
      return await this.#runRequest(source, keep, copy, credentials, signal)
    } catch (error) {
      if (error instanceof StepFailure) throw error
      if (signal.aborted) throw new StepFailure('did not end in time')
      const isRefused = (error as NodeJS.ErrnoException).code === 'ECONNREFUSED'
      throw new StepFailure(`failed: ${this.#context.secrets.mask(messageOf(error))}`, isRefused)
    }
  }

  /** Sends a request with the cookies, and returns its answer and those of its redirects. */
  async send(request: HttpRequest, copy: EndpointId, jar: CookieJar, signal: AbortSignal): Promise<HttpAnswer[]> {
    const address = this.#context.addressOf(copy)
    const answers: HttpAnswer[] = []
    await followRedirects(request, address, REDIRECTS, async (hop) => {
      const socket = await openSocket(address, signal)
      const answer = await unlessAborted(exchange(socket, jar.addTo(hop), MAX_ANSWER_BYTES), signal).finally(() => socket.destroy())
      jar.update(answer)
      for (const value of secretCookiesOf(answer)) this.#context.secrets.add(value)
      answers.push(answer)
      return answer
    })
    return answers
  }

  keepPrinted(output: string, values: Map<string, string>): void {
    for (const [name, value] of printedValues(output)) if (this.#usedNames.has(name)) this.#keep(values, name, value)
  }

  async #runRequest(
    template: HttpRequestTemplate,
    keep: LoginStep['keep'],
    copy: EndpointId,
    { values, jar }: Credentials,
    signal: AbortSignal,
  ): Promise<string> {
    const answers = await this.send(fillRequest(template, this.#withPassword(values)), copy, jar, signal)
    const found = new Map([...keep].map(([name, source]) => [name, valueOfAnswers(source, answers, jar)]))
    // A form's redirect is its result, whereas that of a GET only leads to the page.
    const decisive = answers.find(({ status }) => template.method !== 'GET' && !REPEATING_REDIRECTS.includes(status)) ?? answers.at(-1)
    const answer = decisive as HttpAnswer
    const { success } = template
    const isSuccess = success === null ? looksSuccessful(template, answer) : answers.some((one) => meetsSuccess(success, one, ''))
    const missing = isSuccess ? this.#keepAll(values, found) : undefined
    const quoted = `was answered with ${answer.status} (${describeAnswer(withoutCredentials(answer), this.#context.secrets)})`
    if (!isSuccess) throw new StepFailure(quoted, LATER_STATUSES.includes(answer.status))
    if (missing !== undefined) throw new StepFailure(`${quoted}, which has no value for keep.${missing}${keysOf(answer)}`)
    return quoted
  }

  async #runCommand(
    line: string,
    keep: LoginStep['keep'],
    copy: EndpointId,
    { values }: Credentials,
    signal: AbortSignal,
  ): Promise<string> {
    const chunks: Buffer[] = []
    let bytes = 0
    const onStdout = (chunk: Buffer): void => {
      bytes += chunk.length
      if (bytes <= MAX_ANSWER_BYTES) chunks.push(chunk)
    }
    const exit = await this.#context.runCommand(copy, { ...fillCommand(line, this.#withPassword(values)), signal, onStdout })
    signal.throwIfAborted()
    const output = Buffer.concat(chunks).toString()
    const printed = new Map<string, string>()
    this.keepPrinted(output, printed)
    const found = new Map([...keep].map(([name, { selector }]) => [name, selector === null ? undefined : valueOfText(selector, output)]))
    const missing = this.#keepAll(printed, found)
    const quoted = `ended with ${describeExit(exit)} (${excerptOf(maskCredentials(exit.output), this.#context.secrets)})`
    if (exit.code !== 0) throw new StepFailure(quoted)
    if (missing !== undefined) throw new StepFailure(`${quoted}, and printed no value for keep.${missing}`)
    for (const [name, value] of printed) values.set(name, value)
    return quoted
  }

  /** Returns the first name that has no value. */
  #keepAll(values: Map<string, string>, found: ReadonlyMap<string, string | undefined>): string | undefined {
    for (const [name, value] of found) if (value !== undefined) this.#keep(values, name, value)
    return [...found].find(([, value]) => value === undefined)?.[0]
  }

  #keep(values: Map<string, string>, name: string, value: string): void {
    values.set(name, value)
    if (value.length < MIN_SECRET_LENGTH && !isCredentialName(name)) return
    // A header's value may have a scheme before the token, and a log may show the token alone.
    this.#context.secrets.add(value.replace(/^(?:Bearer|Token) /i, ''))
  }

  #withPassword(values: Values): Values {
    return new Map([['password', this.#context.password], ...values])
  }
}

export function secretCookiesOf(answer: HttpAnswer): string[] {
  const isSecret = (name: string, value: string): boolean => value.length >= MIN_SECRET_LENGTH || isCredentialName(name)
  return cookiesOf(answer).flatMap(({ name, value, isExpired }) => (!isExpired && isSecret(name, value) ? [value] : []))
}

/** A form that rejects its input often redirects to itself. */
function looksSuccessful({ method }: HttpRequestTemplate, answer: HttpAnswer): boolean {
  const target = redirectOf(answer)
  if (target === null) return is2xx(answer) && answer.defect === null && !mayReportError(parseJson(answer.body))
  const isBackAtForm = target.pathname === new URL(answer.url).pathname && /log|sign|session/i.test(target.pathname)
  return method !== 'GET' && !isBackAtForm
}

function withoutCredentials(answer: HttpAnswer): HttpAnswer {
  return { ...answer, body: maskCredentials(answer.body) }
}

/** An answer is quoted when `keep` has missed its token, so the fields whose names suggest one are masked too. */
function maskCredentials(text: string): string {
  const field = /(?<![\w-])([\w-]+)("?\s*[:=]\s*"?)([\w+/=.~%-]{8,})/g
  return text.replace(field, (all, name: string, between: string) => (isCredentialName(name) ? `${name}${between}SECRET` : all))
}

/** The quotation of an answer is cut short, and may lack the field that the user meant. */
function keysOf({ body }: HttpAnswer): string {
  const json = parseJson(body)
  const keys = isRecord(json) ? Object.keys(json).filter((key) => /^[a-z_-]{1,30}$/i.test(key)) : []
  return keys.length === 0 ? '' : `; its keys are ${quotation(keys.slice(0, MAX_NAMED_KEYS).join(', '))}`
}
