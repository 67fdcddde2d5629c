/** Formats steps as numbered text, for `sim`, `explore`, the debugger and failing regression tests. */

import { isClient } from '../protocol/endpoint-ids.ts'
import { MS, SECOND } from '../protocol/time.ts'
import { formatNamedMessage, formatValue } from '../user-protocol/step-text.ts'
import { chopToWidth, printable, wrapWords } from '../util/text-width.ts'
import { headedParts } from './step-parts.ts'
import type { ElapsedTime, MessageName, StateChange, Step, StepMessage } from './step-types.ts'

export const TEXT_WIDTH = 80
export const BRACKETS_LEGEND = 'A message to a receiver in (brackets) does not arrive in this trace.'
const LONG_GAP_US = 2 * SECOND
const MAX_CHANGES = 8
const DETAIL_INDENT = 7
const CONTINUATION_INDENT = 9
/** The details of a further handler are indented by so much more than its heading. */
export const NESTING_INDENT = 2

export interface StepTextOptions {
  readonly width?: number
  /** Whether a sent message arrives later. The receivers of the others stand in brackets. By default, all arrive. */
  arrives?(message: MessageName): boolean
}

interface RunTextOptions extends Pick<StepTextOptions, 'width'> {
  /** Whether consecutive steps that only repeat earlier retries of a client, or timers of a server, share one line. */
  readonly foldsRetries?: boolean
}

/** Formats a whole run. A start that changes and sends nothing is left out. */
export function formatSteps(steps: readonly Step[], { width = TEXT_WIDTH, foldsRetries = false }: RunTextOptions = {}): string[] {
  const delivered = new Set(steps.flatMap(({ kind, message }) => (kind === 'deliver' && message !== undefined ? [keyOf(message)] : [])))
  const arrives = (message: MessageName): boolean => delivered.has(keyOf(message))
  const isQuiet = (step: Step): boolean => step.kind === 'start' && step !== steps.at(-1) && stepDetails(step).length === 0
  const shown = steps.filter((step) => !isQuiet(step))
  const originals = foldsRetries ? findRepeatedRetries(shown, { arrives }) : new Map<Step, number>()
  const groups: Step[][] = []
  for (const [at, step] of shown.entries()) {
    if (originals.has(step) && originals.has(shown[at - 1] as Step)) groups.at(-1)?.push(step)
    else groups.push([step])
  }
  const previous = new Map(steps.map((step, at) => [step, steps[at - 1]]))
  return groups.flatMap((group) =>
    group.length > 1
      ? formatRetries(group, originals, previous.get(group[0] as Step), width)
      : group.flatMap((step) => [...formatGap(previous.get(step), step), ...formatStep(step, { width, arrives })]),
  )
}

/** A schedule has no step for a long fault, so only the time that passes shows one. */
function formatGap(previous: Step | undefined, { atUs, kind, elapsed }: Step): string[] {
  if (elapsed !== undefined) return []
  // The time of the recovery phase is that of its end.
  const gapUs = kind === 'recover' ? 0 : atUs - (previous?.atUs ?? atUs)
  return gapUs < LONG_GAP_US ? [] : [`     (${Math.round(gapUs / SECOND)} s later)`]
}

/**
 * Maps each step that repeats a retry to the number of the first step with the same text and details. The last step is never a repeat,
 * since the run's result comes from it.
 */
function findRepeatedRetries(steps: readonly Step[], options: StepTextOptions): Map<Step, number> {
  const retries = steps.slice(0, -1).filter((step) => repeatingProcess(step) !== undefined)
  const alike = Map.groupBy(retries, (step) =>
    JSON.stringify([step.text, step.message?.body, step.sent.map(({ body }) => body), stepDetails(step, options)]),
  )
  return new Map([...alike.values()].flatMap(([first, ...later]) => later.map((step) => [step, first?.number ?? 0] as const)))
}

/** Returns the process whose timer fires in this step, or the client whose message arrives, if the step shows no other effect than messages. */
function repeatingProcess({ kind, process, message, changes, notes, sent }: Step): string | undefined {
  if (changes.length > 0 || notes.length > 0) return undefined
  if (kind === 'timer' && process !== null && (sent.length > 0 || !isClient(process))) return process
  const parties = kind === 'deliver' ? [message?.from, message?.to] : []
  return parties.find((id): id is string => typeof id === 'string' && isClient(id))
}

function formatRetries(group: readonly Step[], originals: ReadonlyMap<Step, number>, previous: Step | undefined, width: number): string[] {
  const range = `${String(group[0]?.number).padStart(3)}-${group.at(-1)?.number}. `
  const processes = [...new Set(group.flatMap((step) => repeatingProcess(step) ?? []))]
  const spanUs = (group.at(-1)?.atUs ?? 0) - (previous?.atUs ?? 0)
  const span = spanUs < LONG_GAP_US ? '' : `, over ${Math.round(spanUs / SECOND)} s`
  const repeats = [...Map.groupBy(group, (step) => originals.get(step))].map(
    ([number, { length }]) => `step ${number} (${length === 1 ? 'once' : `${length} times`})`,
  )
  return hang(
    range,
    `${processes.every(isClient) ? 'retries' : 'timers'} of ${processes.join(', ')} repeat ${repeats.join(', ')}${span}`,
    CONTINUATION_INDENT,
    width,
  )
}

/** Formats one step: its number and sentence, and its details below them. Control characters are escaped. */
export function formatStep(step: Step, options: StepTextOptions = {}): string[] {
  const { width = TEXT_WIDTH } = options
  const lines = (prefix: string, text: string, indent: number): string[] =>
    hang(prefix, withShortWords(printable(text).replaceAll('\n', ' '), width - Math.max(indent, prefix.length)), indent, width)
  const details = stepOutline(step, options).flatMap(({ text, isNested }) => {
    const nesting = isNested ? NESTING_INDENT : 0
    return lines(' '.repeat(DETAIL_INDENT + nesting), text, CONTINUATION_INDENT + nesting)
  })
  const time = step.elapsed === undefined ? [] : lines('     ', `(${formatElapsed(step.elapsed)})`, DETAIL_INDENT)
  return [...time, ...lines(`${String(step.number).padStart(3)}. `, step.text, CONTINUATION_INDENT), ...details]
}

/** Splits each word that is wider than a line, such as JSON, so that its rest is indented too. */
function withShortWords(text: string, width: number): string {
  return text.replace(/[^ ]+/g, (word) => chopToWidth(word, Math.max(1, width)).join(' '))
}

export function formatElapsed({ us, since, reason }: ElapsedTime): string {
  const time = us < 10 * SECOND ? `${Math.round(us / MS)} ms` : `${Math.round(us / SECOND)} s`
  if (reason === 'wait') return `${time} later`
  return `${time} later than ${since === 0 ? 'the start' : `step ${since}`}, which ${reason === 'timer' ? 'set the timer' : 'also read the clock'}`
}

export interface StepDetail {
  readonly kind: 'handler' | 'change' | 'note' | 'send'
  readonly text: string
  /** Whether it belongs to the nearest `handler` above it, and not to the step's sentence. */
  readonly isNested: boolean
}

/** Returns what a step did, one item a line, neither wrapped nor escaped: further handlers, changes of state, notes and messages. */
export function stepOutline(step: Step, { arrives = () => true }: StepTextOptions = {}): StepDetail[] {
  const details = (kind: StepDetail['kind'], texts: readonly string[], isNested = false): StepDetail[] =>
    texts.map((text) => ({ kind, text, isNested }))
  return headedParts(step).flatMap(({ headings, isNested, changes, notes, sent }) => [
    ...details('handler', headings),
    ...details('change', formatChanges(changes), isNested),
    ...details('note', notes, isNested),
    ...details('send', formatSends(sent, step.kind, arrives), isNested),
  ])
}

/** Returns the texts of `stepOutline`. */
export function stepDetails(step: Step, options: StepTextOptions = {}): string[] {
  return stepOutline(step, options).map(({ text }) => text)
}

function formatSends(sent: readonly StepMessage[], kind: Step['kind'], arrives: (message: MessageName) => boolean): string[] {
  // A sync runs no handler that a held message could be mistaken to come from.
  return [...Map.groupBy(sent, ({ heldSince }) => (kind === 'sync' ? undefined : heldSince))].flatMap(([heldSince, messages]) =>
    [...Map.groupBy(messages, formatNamedMessage)].map(([message, copies]) => {
      const receivers = copies.map((copy) => (arrives(copy) ? copy.to : `(${copy.to})`)).join(' ')
      if (heldSince === undefined) return `sends ${message} to ${receivers}`
      return `has synced, so ${message} from ${heldSince === 0 ? 'its start' : `step ${heldSince}`} leaves for ${receivers}`
    }),
  )
}

/** Returns a line for each of the first changes. */
export function formatChanges(changes: readonly StateChange[]): string[] {
  const more = changes.length - MAX_CHANGES
  return [...changes.slice(0, MAX_CHANGES).map(formatChange), ...(more > 0 ? [`and ${more} more changes`] : [])]
}

/** Formats a change as `disk.term: 1 → 2`. */
export function formatChange({ path, before, after }: StateChange): string {
  return `${path}: ${before === undefined ? '' : `${formatValue(before)} → `}${formatValue(after)}`
}

/** Word-wraps `text` with a hanging indent: the first line starts with `prefix`, and later lines are indented by `indent`. */
export function hang(prefix: string, text: string, indent: number, width = TEXT_WIDTH): string[] {
  return wrapWords(text, Math.max(1, width - Math.max(indent, prefix.length))).map(
    (line, at) => `${at === 0 ? prefix : ' '.repeat(indent)}${line}`,
  )
}

function keyOf({ from, to, type, nth }: MessageName): string {
  return `${from} ${to} ${type} ${nth}`
}
