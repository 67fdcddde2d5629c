/** Runs one handler of a user's protocol on one process's state. Real processes, the simulator and `explore` all call `handle`. */

import type { Arguments, Id } from '../protocol/public/types.ts'
import type { RuntimeMessage } from './default-client.ts'
import { RESERVED_HANDLERS } from './definition-check.ts'
import { Step } from './handler-effects.ts'
import type { LiveObject } from './live-object.ts'
import type { Effects, Environment, ProcessEvent, ProcessState } from './process-state.ts'
import {
  collectRefusals,
  explainError,
  ProtocolMistake,
  packagePlaceOf,
  Refusal,
  reservedType,
  type StepRefusal,
  suggest,
} from './protocol-errors.ts'
import { RESEND_TIMER } from './resend-timer.ts'
import { hasObjectRole, type Program } from './resolved-definition.ts'
import { withOptionDefaults } from './settings.ts'
import { setRunningEnvironment } from './sources.ts'
import { admit } from './write-deduplication.ts'

export * from './process-state.ts'

/**
 * Runs the handler for one event, changing `state` in place. `afterwards` runs next, and its errors are reported as the handler's. Throws
 * AssertionFailed or ProtocolMistake with a one-line message that names the place: `mine.ts:12: in n1, handler copy: …`.
 */
export function handle(
  program: Program,
  state: ProcessState,
  event: ProcessEvent,
  environment: Environment,
  afterwards?: () => void,
  object: LiveObject | null = null,
): Effects {
  // A handler named after such a message also gets the runtime's calls, and may fail on those before the message is ever sent.
  const sent = event.kind === 'start' ? program.file?.reservedTypes.find(({ isSent }) => isSent) : undefined
  if (sent !== undefined && !hasObjectRole(program.definition)) throw new ProtocolMistake(`${sent.place}: ${reservedType(sent.type)}`)
  const step = new Step(program.loadedAt?.(environment.incarnation) ?? program, state, environment, object)
  const outer = setRunningEnvironment(environment)
  try {
    if (object === null) dispatch(step, event)
    else dispatchWithRefusals(step, event)
    afterwards?.()
    return step.effects
  } catch (error) {
    throw explainStep(program, environment.id, step, error)
  } finally {
    setRunningEnvironment(outer)
    step.close()
  }
}

function explainStep({ locate, name, file }: Program, id: Id, { running, object }: Step, error: unknown): Error {
  const context = running === null ? `in ${id}` : `in ${id}, ${running.name}`
  const explained = explainError(error, context, () => (running && locate(running.handler)) ?? name)
  const literal = file?.reservedTypes.find(({ type }) => running?.name === `handler ${type}`)
  if (literal !== undefined && object === null && !explained.message.includes(reservedType(literal.type)))
    explained.message += `. See also ${literal.place}: ${reservedType(literal.type)}`
  return explained
}

function dispatchWithRefusals(step: Step, event: ProcessEvent): void {
  const { program, environment } = step
  const report = (refusal: Refusal, handling: StepRefusal['handling']): void => {
    // Every node loads the same packages, so the text for feature detection names no node.
    const isGeneral = handling === 'feature-detection'
    const why = (): string =>
      isGeneral ? refusal.message + packagePlaceOf(refusal) : explainStep(program, environment.id, step, refusal).message
    environment.onRefusal?.({ why: why(), handling })
  }
  const refusals: Refusal[] = []
  let uncaught: Refusal | undefined
  try {
    collectRefusals(refusals, () => dispatch(step, event))
  } catch (error) {
    // A package may keep the refusal that it caught while it loaded, and throw it at its first use.
    const cause = (error as Partial<Error> | null | undefined)?.cause
    if (error instanceof Refusal) uncaught = error
    else if (cause instanceof Refusal) report(cause, 'caught')
    throw error
  } finally {
    if (uncaught !== undefined) report(uncaught, 'uncaught')
    for (const refusal of refusals) if (refusal !== uncaught) report(refusal, handlingOf(refusal))
  }
}

function handlingOf({ isUnseededCall, isFeatureDetection }: Refusal): StepRefusal['handling'] {
  return isUnseededCall ? 'unseeded' : isFeatureDetection ? 'feature-detection' : 'caught'
}

function dispatch(step: Step, event: ProcessEvent): void {
  const { state, handlers, program, environment, object } = step
  switch (event.kind) {
    case 'start':
      if (object !== null) object.start(step)
      else call(step, 'handler start', handlers.start)
      return
    case 'invoke': {
      state.op = event.op
      const ms = program.resendMs + (environment.travelMs ?? 0)
      state.timers[RESEND_TIMER] = { atMs: environment.nowMs + ms, ms, repeats: true, data: null }
      call(step, 'handler request', handlers.request, event.op)
      return
    }
    case 'timer':
      if (object !== null) object.fire(step, event.name)
      else fire(step, event.name)
      return
    case 'action':
      act(step, event.name, event.args)
      return
    case 'message':
      receive(step, event.from, event.message as RuntimeMessage)
  }
}

function fire(step: Step, name: string): void {
  const { state, handlers, environment } = step
  const timer = state.timers[name]
  if (timer === undefined) return
  if (timer.repeats) state.timers[name] = { atMs: environment.nowMs + timer.ms, ms: timer.ms, repeats: true, data: timer.data }
  else delete state.timers[name]
  if (name === RESEND_TIMER) call(step, 'handler request', handlers.request, state.op)
  else call(step, `timer ${name}`, handlers.timers?.[name], timer.data)
}

function act(step: Step, name: string, args: Arguments): void {
  const { actions = {} } = step.program.definition
  const spec = Object.hasOwn(actions, name) ? actions[name] : undefined
  if (spec === undefined)
    throw new ProtocolMistake(`there is no action "${name}". ${suggest(name, Object.keys(actions), 'Add it to actions in define()')}`)
  const result = call(step, `action ${name}`, spec.run, withOptionDefaults(spec, args))
  const { error } = (result ?? {}) as { readonly error?: unknown }
  if (typeof result === 'string') step.effects.actionResult = result
  else if (typeof error === 'string') step.effects.actionResult = { error }
  else throw new ProtocolMistake(`an action must return the line to print, or { error: 'why it changed nothing' }`)
}

function receive(step: Step, from: Id, message: RuntimeMessage): void {
  const { handlers, program, state, object } = step
  if (message.type === '$request') {
    step.request = { id: message.op.id, attempt: message.attempt }
    const verdict = admit(program, state.durable.sessions, message.op, message.attempt)
    if (verdict === true && object !== null) object.request(step, message.op)
    else if (verdict === true) call(step, 'handler request', handlers.request, message.op)
    else if (verdict !== false) step.effects.sends.push({ to: message.op.client, message: verdict, waits: true })
  } else if (object !== null) object.receive(step, message, from)
  else if (Object.hasOwn(handlers, message.type) && !RESERVED_HANDLERS.includes(message.type))
    call(step, `handler ${message.type}`, handlers[message.type], message, from)
  else if (message.type === '$reply') step.reply(message.id, message.result)
}

function call(step: Step, name: string, handler: unknown, ...args: readonly unknown[]): unknown {
  if (typeof handler !== 'function') return undefined
  step.running = { name, handler }
  const returned = handler(step.me, ...args)
  if (typeof returned?.then === 'function') {
    returned.then(undefined, () => undefined)
    throw new ProtocolMistake(
      'a handler cannot return a promise. Send a message, and continue in the handler of the reply. To keep async code, use p.objectRole',
    )
  }
  step.me.checkNoFields()
  return returned
}
