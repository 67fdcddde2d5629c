/** Runs the login of an application: all steps at the start, and those that may be repeated whenever the login is lost. */

import { setTimeout as pause } from 'node:timers/promises'
import type { AppSpec } from '../../../../application/app-spec.ts'
import type { LoginStep } from '../../../../application/login-steps.ts'
import { UNWRITTEN_ID } from '../../../../models/id-workload.ts'
import type { EndpointId } from '../../../../protocol/machine.ts'
import { NOT_INHERITED } from '../../../../protocol/program-environment.ts'
import { EnvironmentFailure } from '../../../../util/io/environment-errors.ts'
import type { HttpAnswer } from '../exchange.ts'
import { describeAnswer } from '../failures.ts'
import { fillRequest } from '../request-values.ts'
import { CookieJar } from './cookie-jar.ts'
import { dataNames, isRefusal, type LoginDescription, nameOfStep, pathNames, usedNames } from './login-plan.ts'
import { type Credentials, type StepContext, StepFailure, StepRunner } from './step-runner.ts'

const RETRY_PAUSE_MS = 500
/** A later login gets this long, or several times as long as the first took. It may meet a database that never answers. */
const MIN_RENEWAL_MS = 10_000
const RENEWAL_FACTOR = 3
const TRIAL_READ_MS = 5_000

export interface LoginOptions extends StepContext {
  readonly spec: LoginDescription & Pick<AppSpec, 'withinMs' | 'setup'>
  /** Aborted when the run ends. */
  readonly ending: AbortSignal
}

export interface Renewal {
  /** Null if no step has succeeded. */
  readonly credentials: Credentials | null
  /** The last step that failed, and how; null if none did. */
  readonly problem: string | null
}

export class Login {
  readonly #options: LoginOptions
  readonly #runner: StepRunner
  readonly #repeated: readonly LoginStep[]
  #renewalMs = MIN_RENEWAL_MS

  constructor(options: LoginOptions) {
    this.#options = options
    this.#runner = new StepRunner(options, usedNames(options.spec))
    this.#repeated = options.spec.login.filter(({ isOnce }) => isOnce !== true)
  }

  /** An application without a login is sent no cookies. */
  get hasSteps(): boolean {
    return this.#options.spec.login.length > 0
  }

  get canRenew(): boolean {
    return this.#repeated.length > 0
  }

  isRefusal(answer: HttpAnswer): boolean {
    return this.hasSteps && isRefusal(this.#options.spec.login, answer)
  }

  keepPrinted(output: string, { values }: Credentials): void {
    this.#runner.keepPrinted(output, values)
  }

  /** Runs all steps, and adds their results to the credentials. Rejects with EnvironmentFailure. */
  async runFirst(copy: EndpointId, credentials: Credentials): Promise<void> {
    const { spec, secrets } = this.#options
    const beginMs = performance.now()
    let last = ''
    await secrets.learn(async () => {
      for (const step of spec.login) last = await this.#runPatiently(step, copy, credentials)
    })
    this.#renewalMs = Math.max(MIN_RENEWAL_MS, RENEWAL_FACTOR * (performance.now() - beginMs))
    const unknown = pathNames(spec).find((name) => !credentials.values.has(name))
    if (unknown !== undefined)
      throw new EnvironmentFailure(
        `the path of the write or the read has {${unknown}}, which has no value. Keep it under "login:", or let "setup" print ${unknown}=…`,
      )
    const refusal = await this.#tryRead(copy, credentials)
    const unset = [...usedNames(spec)].filter((name) => name !== 'password' && !credentials.values.has(name)).map((name) => `{${name}}`)
    const check = unset.length > 0 ? `No step keeps ${unset.join(' or ')}` : 'Check "login:", and that the read sends the kept values'
    if (refusal !== undefined)
      throw new EnvironmentFailure(
        `the login at ${copy} had no effect: the read is answered with ${refusal.status} (${describeAnswer(refusal, secrets)}). Before that, ${last}. ${check}`,
      )
  }

  /** A step that fails is passed over: it may only be a sign-up that finds its user. The next request shows whether the login holds. */
  renew(copy: EndpointId, old: Credentials): Promise<Renewal> {
    const { spec, secrets } = this.#options
    // A form may not be shown to a client that is still signed in. Steps that only fetch pages need the old session, however.
    const signsIn = this.#repeated.some(({ source }) => 'method' in source && source.method !== 'GET')
    const fresh = { values: new Map(old.values), jar: signsIn ? new CookieJar() : new CookieJar(old.jar) }
    const fixed = [...old.values].filter(([name]) => dataNames(spec).includes(name))
    return secrets.learn(() =>
      this.#within(this.#renewalMs, async (signal) => {
        let problem: string | null = null
        let credentials: Credentials | null = null
        for (const step of this.#repeated) {
          const before = new Map(fresh.values)
          try {
            await this.#runner.run(step, copy, fresh, signal)
            credentials = { values: fresh.values, jar: new CookieJar(old.jar, fresh.jar) }
          } catch (error) {
            problem = `${nameOfStep(spec.login, step)} ${(error as StepFailure).message}`
            if (signal.aborted) break
          }
          if (step.isOnce === undefined) for (const [name] of fixed) fresh.values.set(name, before.get(name) ?? '')
        }
        return { credentials, problem }
      }),
    )
  }

  /** An application that listens may still be warming up, so a step that it puts off is sent again. */
  #runPatiently(step: LoginStep, copy: EndpointId, credentials: Credentials): Promise<string> {
    const { spec } = this.#options
    const name = nameOfStep(spec.login, step)
    const lastTryMs = performance.now() + spec.withinMs - 2 * RETRY_PAUSE_MS
    return this.#within(spec.withinMs, async (signal) => {
      for (;;) {
        try {
          return `${name} ${await this.#runner.run(step, copy, credentials, signal)}`
        } catch (error) {
          if (!(error instanceof StepFailure)) throw error
          const advice = signal.aborted ? `It has ${spec.withinMs / 1000} s (the setting app-within)` : 'Correct it under "login:"'
          const inheritance = 'command' in step.source ? `\n${NOT_INHERITED}` : ''
          if (!error.isTemporary || performance.now() > lastTryMs)
            throw new EnvironmentFailure(`the login at ${copy} failed: ${name} ${error.message}. ${advice}${inheritance}`)
        }
        await pause(RETRY_PAUSE_MS)
      }
    })
  }

  /** A form may answer a wrong password with 200, so only another request shows it. Returns the answer that refuses the read, if any. */
  async #tryRead(copy: EndpointId, { values, jar }: Credentials): Promise<HttpAnswer | undefined> {
    const source = this.#options.spec.read?.source
    if (!this.hasSteps || source === undefined || 'command' in source) return undefined
    const request = fillRequest(source, new Map([...values, ['id', UNWRITTEN_ID]]))
    const send = (signal: AbortSignal): Promise<HttpAnswer[]> => this.#runner.send(request, copy, jar, signal)
    // Any other failure of the read is for the lab's own steps to find and judge.
    const answers = await this.#within(TRIAL_READ_MS, send).catch(() => [])
    // An application may forbid the id of a record that the user does not own.
    const isForbiddenId = ({ status }: HttpAnswer): boolean => status === 403 && this.#options.spec.read?.hasId === true
    return answers.find((answer) => this.isRefusal(answer) && !isForbiddenId(answer))
  }

  async #within<T>(ms: number, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const limit = new AbortController()
    const timer = setTimeout(() => limit.abort(), ms)
    return work(AbortSignal.any([limit.signal, this.#options.ending])).finally(() => clearTimeout(timer))
  }
}
