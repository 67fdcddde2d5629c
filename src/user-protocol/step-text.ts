/** Formats the parts of a step, for the traces of `sim` and `explore`: its cause, its output, and values. */

import { messageName } from '../protocol/message-display.ts'
import type { EmittedEvent, Id, Message, Op, Result } from '../protocol/public/types.ts'
import { INVOKE_VERB, timerCause } from '../protocol/step-phrases.ts'
import type { Json, JsonObject } from '../util/exact-json.ts'
import { describeBytes, isBytes } from '../util/io/bytes.ts'
import { isObject } from '../util/schema.ts'
import { ellipsize } from '../util/text-width.ts'
import type { RuntimeMessage } from './default-client.ts'
import type { ProcessEvent, ProcessState } from './process-state.ts'
import { RESEND_TIMER } from './resend-timer.ts'
import { isData, splitCallId } from './transport/messages.ts'

const MAX_VALUE_WIDTH = 200

export interface StepOutput {
  readonly events: readonly EmittedEvent[]
  readonly sends: readonly { readonly to: Id; readonly message: Message }[]
  readonly ended: { readonly op: Op; readonly result: Result } | null
}

/** How steps word operations and their answers. */
export interface OperationWords {
  request(op: Op): string
  answer(op: Op, result: Result): string
  /** Words the operation of a client's request, or the answer in a reply. Undefined for any other message. */
  message(message: Message): string | undefined
}

/** The outcomes in a schedule file hold the data, so that they notice any change of a result, and none of a protocol's `format`. */
export function savedWords(findOp: (id: string) => Op | undefined): OperationWords {
  return {
    request: formatOp,
    answer: (op, result) => formatResult(result, op),
    message(message) {
      const runtime = message as RuntimeMessage
      return runtime.type === '$reply' && 'result' in message ? formatResult(runtime.result, findOp(runtime.id)) : undefined
    },
  }
}

export const SAVED_WORDS = savedWords(() => undefined)

/** Returns what a process does, without the process's name: `receives ping from n2`. */
export function formatCause(event: ProcessEvent, words?: OperationWords): string {
  switch (event.kind) {
    case 'start':
      return 'starts'
    case 'message':
      return `receives ${formatMessage(event.message, words?.message(event.message))} from ${event.from}`
    case 'timer':
      return timerCause(timerName(event.name))
    case 'action':
      return `runs ${event.name} ${formatValue(event.args)}`
    case 'invoke':
      return `${INVOKE_VERB} ${(words ?? SAVED_WORDS).request(event.op)}`
  }
}

/** Returns the part of a process's state that the protocol's author sees. */
export function visibleState({ durable, memory }: ProcessState): Json {
  return { disk: durable.disk, memory } as Json
}

/** Returns a line for each event, for each distinct message, and for the operation that ended. */
export function formatOutput({ events, sends, ended }: StepOutput, words?: OperationWords): string[] {
  const { request, answer } = words ?? SAVED_WORDS
  const byText = Map.groupBy(sends, ({ message }) => formatMessage(message, words?.message(message)))
  return [
    ...events.map(({ type, from: _, ...fields }) => `emits ${type} ${formatValue(fields)}`),
    ...[...byText].map(([text, group]) => `sends ${text} to ${group.map(({ to }) => to).join(' ')}`),
    ...(ended === null ? [] : [`${request(ended.op)} ends: ${answer(ended.op, ended.result)}`]),
  ]
}

export function timerName(name: string): string {
  return name === RESEND_TIMER ? 'resend' : name
}

export function formatGiveUp(op: Op, words: OperationWords): string {
  return `gives up ${words.request(op)}; its outcome is unknown`
}

/**
 * Formats an operation as data: `lock 200 shared=false`. An `Op` does not say which of its values are options, so all have their names except
 * the first, which is nearly always an argument unless it is true or false.
 */
function formatOp({ f, key, value, expected, args }: Op): string {
  const values = Object.entries(args).map(
    ([name, item], at) => `${at === 0 && typeof item !== 'boolean' ? '' : `${name}=`}${formatValue(item)}`,
  )
  const words = values.length > 0 ? values : [key, f === 'cas' ? String(expected) : '', value]
  return [f, ...words].filter(Boolean).join(' ')
}

/** Only the operation tells an empty read from a write, since neither returns a value. */
function formatResult(result: Result, op?: Op): string {
  if (result.ok && result.value === null) return op?.f === 'get' ? 'none' : 'ok'
  if (result.ok) return `ok ${formatValue(result.value)}`
  return result.isUnknown ? `unknown, ${result.why ?? result.code}` : `failed, ${result.code}`
}

/** Adds to the body of a client's request, or of a reply, the words that `formatNamedMessage` shows for its operation or answer. */
export function withWords(body: Json, text: string | undefined): Json {
  return text === undefined ? body : { ...(body as JsonObject), text }
}

/** A message of a step or a recording. Its type has lost the `$` that marks the default client's messages. */
export interface NamedMessage {
  readonly type: string
  readonly body?: unknown
}

/** Returns null unless the message is a request of the default client, or a reply to one. */
export function toRuntimeMessage({ type, body }: NamedMessage): RuntimeMessage | null {
  const { text: _, ...fields } = isObject(body) ? body : {}
  const isRequest = type === 'request' && isObject(fields.op) && isOp(fields.op) && 'attempt' in fields
  const isReply = type === 'reply' && Object.keys(fields).join() === 'id,result' && isObject(fields.result) && 'ok' in fields.result
  return isRequest || isReply ? ({ ...fields, type: `$${type}` } as RuntimeMessage) : null
}

export function formatNamedMessage(message: NamedMessage): string {
  const fields = isObject(message.body) ? message.body : {}
  const runtime = toRuntimeMessage(message)
  if (runtime === null) return formatMessage({ ...fields, type: message.type })
  return formatMessage(runtime, typeof fields.text === 'string' ? fields.text : undefined)
}

/** `text` is the operation of a request, or the answer of a reply. Without it, the message's data is shown. */
function formatMessage(message: Message, text?: string): string {
  const runtime = message as RuntimeMessage
  // A run folder records most messages without their bodies.
  if (runtime.type === '$request' && 'op' in message)
    return `request ${text === undefined ? formatValue(runtime.op) : `<${runtime.op.id} ${text}>`}`
  if (runtime.type === '$reply' && 'result' in message) {
    const { id, result } = runtime
    return `reply <${id} ${text ?? formatResult(result)}>`
  }
  if (isData(message)) return `data ${formatValue(message.data)} (${message.connection} #${message.seq})`
  const { type, ...all } = message
  const { callId, fields } = splitCallId(all)
  const parts = [messageName(type)]
  if (Object.keys(fields).length > 0) parts.push(formatValue(fields))
  if (callId !== null) parts.push(`(call ${callId})`)
  return parts.join(' ')
}

export function formatValue(value: unknown): string {
  return ellipsize(spell(value), MAX_VALUE_WIDTH)
}

/** Items beyond `MAX_VALUE_WIDTH` would be cut off anyway, so they are not formatted. */
function spell(value: unknown): string {
  if (typeof value === 'string') return quote(value)
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'absent'
  if (Array.isArray(value)) return `[${value.slice(0, MAX_VALUE_WIDTH).map(spell).join(', ')}]`
  // Quoted, so that a message reads the same as its copy in a recorded step, where the bytes are already text.
  if (isBytes(value)) return spell(describeBytes(value))
  if (isOp(value)) return `<${value.id} ${formatOp(value)}>`
  const fields = Object.entries(value).slice(0, MAX_VALUE_WIDTH)
  return `{${fields.map(([name, item]) => `${name}: ${spell(item)}`).join(', ')}}`
}

/** JSON inside a text, or inside the description of bytes, gets single quotes, so that its own quotes need no backslashes. */
function quote(text: string): string {
  const quoted = JSON.stringify(text)
  return /^[[{(][^']*$/.test(text) && text.includes('"') ? `'${quoted.slice(1, -1).replaceAll('\\"', '"')}'` : quoted
}

export function isOp(value: object): value is Op {
  return ['id', 'client', 'seq', 'f', 'key'].every((name) => name in value) && Boolean((value as Op).args)
}
