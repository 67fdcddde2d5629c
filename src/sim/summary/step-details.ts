/** Lists what a step did in short phrases, each with a weight for how much it says about the conflict. */
import type { StateChange, Step, StepMessage, StepPart } from '../../events/step-types.ts'
import { isClient } from '../../protocol/endpoint-ids.ts'
import { MS } from '../../protocol/time.ts'
import { formatNamedMessage, formatOutput, formatValue } from '../../user-protocol/step-text.ts'
import { ellipsize, textWidth } from '../../util/text-width.ts'
import { keyOf } from '../schedule/schedule.ts'
import { type Conflict, isRead } from './conflict.ts'
import { decreases, isDurable, loses, type RankedStep, restamps, switches } from './step-ranking.ts'
import { overlap, valuesIn } from './values.ts'

const MAX_WIDTH = 72
/** The characters that are kept before the first difference of two long values. */
const CONTEXT_LENGTH = 6
/** Of the lighter changes only the first is offered, unless the step has no other. */
const MIN_WEIGHT = 2

export interface Detail {
  readonly text: string
  readonly weight: number
  /** Set for a change whose absence must be marked, or the reader would conclude that the step did not make it. */
  readonly isMajor?: boolean
  /** Set if the detail does not follow from the step's sentence, but from a timer or another input of the same step. */
  readonly cause?: string | undefined
}

export function detailsOf({ step, reasons }: RankedStep, conflict: Conflict): Detail[] {
  const events = eventsOf(step, conflict)
  if (step.process === null) return events
  const changes = step.changes.map((change) => {
    const weight = weightOf(change, step, conflict)
    const cause = causeOf(step, (part) => part.changes.some(({ path }) => overlap(path, change.path)))
    return { text: changeText(change), weight, cause, isMajor: weight >= MIN_WEIGHT }
  })
  const light = changes.filter(({ weight }) => weight > 0 && weight < MIN_WEIGHT)
  const offered = changes.some(({ isMajor }) => isMajor) ? light.slice(0, 1) : light
  // The notes on unsent messages repeat a message for each receiver.
  const ownNotes = step.notes.filter((note) => !step.unsentNotes?.includes(note))
  const notes = ownNotes.map((note) => {
    const text = shorten(compact(note))
    const weight = events.find((event) => event.text === text)?.weight ?? 4
    return { text, weight, cause: causeOf(step, (part) => part.notes.includes(note)) }
  })
  const isTimeout = conflict.timeouts.some(({ firedIn }) => firedIn === step)
  const isUnchanged = (step.kind === 'deliver' || isTimeout) && changes.length === 0 && step.state !== null
  const isTimed =
    reasons.includes('waits') || conflict.steps.some(({ elapsed }) => elapsed?.reason === 'clock' && elapsed.since === step.number)
  const details: Detail[] = [
    ...(isTimed ? [{ text: `at ${Math.round(step.atUs / MS)} ms`, weight: 4 }] : []),
    ...(isUnchanged ? [{ text: 'no change', weight: reasons.includes('ignores') || reasons.includes('unchanged') ? 8 : 3 }] : []),
    ...changes.filter((change) => change.isMajor || offered.includes(change)),
    ...notes,
    ...sendsOf(step, conflict),
  ]
  const byCause = Map.groupBy(details, ({ cause }) => cause)
  return [...(byCause.get(undefined) ?? []), ...[...byCause].flatMap(([cause, own]) => (cause === undefined ? [] : own))]
}

/** Returns the `cause` of a detail that the last matching handler made. */
function causeOf({ parts = [] }: Step, made: (part: StepPart) => boolean): string | undefined {
  const maker = parts.findLast(made)
  return maker?.isNamed ? undefined : maker?.cause?.replace(/ [{<].*[}>]/, '')
}

function eventsOf({ number, process }: Step, conflict: Conflict): Detail[] {
  const own = conflict.events.filter(({ event, step }) => step === number && event.type !== 'crashed')
  return own.map(({ event: { incarnation: _, atMs: _at, ...event } }) => {
    const text = shorten(compact(formatOutput({ events: [event], sends: [], ended: null }).join('')))
    return { text: process === null ? `${event.from} ${text}` : text, weight: 20 }
  })
}

/** A message is shown with its fields only if the step has no change to show. */
function sendsOf(step: Step, { steps, values, violation, timeouts }: Conflict): Detail[] {
  const { sent, changes } = step
  const isAwaited = violation.isStall === true || timeouts.some(({ setIn }) => setIn === step)
  const isUnsynced = step.endsUnsynced === true && changes.some(({ path }) => isDurable(path))
  const arrivals = new Set(steps.flatMap(({ kind, message }) => (kind === 'deliver' && message !== undefined ? [keyOf(message)] : [])))
  const arrives = (copy: StepMessage): boolean => arrivals.has(keyOf(copy))
  return [...Map.groupBy(sent, (copy) => (changes.length === 0 ? formatNamedMessage(copy) : copy.type))].flatMap(([text, copies]) => {
    const receivers = [...Map.groupBy(copies, ({ to }) => to)].map(([to, all]) => (all.some(arrives) ? to : `(${to})`))
    // A message that reaches no other server is often the reason for a later conflict over its value, a timeout or a stuck run.
    const isMissed = !isClient(copies[0]?.to ?? '') && (valuesIn(copies, values).length > 0 || (isAwaited && !copies[0]?.isRoutine))
    const weight = copies.some(arrives) ? (changes.length === 0 || isUnsynced ? 9 : 4.2) : isMissed ? 6.5 : 0
    const cause = causeOf(step, (part) => part.sent.some((copy) => keyOf(copy) === keyOf(copies[0] as StepMessage)))
    return weight === 0
      ? []
      : [
          {
            text: `sends ${shorten(compact(text), 56)} to ${receivers.join(' ')}${isUnsynced ? ' before its disk has synced' : ''}`,
            weight,
            cause,
          },
        ]
  })
}

function weightOf(change: StateChange, step: Step, conflict: Conflict): number {
  const { path, before, after } = change
  if (loses(change, step, conflict)) return 12
  if (isRead(change, step, conflict)) return 10
  if (restamps(change, step, conflict)) return 9
  if (decreases(change)) return 6
  if (switches(change)) return isDurable(path) ? 5 : 4
  // Deleting a durable text, such as a tombstone or a fence, often lets a late message take effect.
  if (isDurable(path) && after === undefined && typeof before === 'string') return 7
  // A process that only remembers the request which it has just received tells nothing new.
  const isRemembered = isClient(step.message?.from ?? '') && path.startsWith('memory.') && before === undefined && step.sent.length > 0
  if (valuesIn(after, conflict.values).length > 0) return isDurable(path) ? 7 : isRemembered ? 0 : 6
  // A field of the memory that is removed is most often bookkeeping that has ended, unless time or a crash has ended it.
  if (after === undefined && !isDurable(path)) return step.kind === 'restart' || step.kind === 'timer' ? 1 : 0
  const isNested = /[.[]/.test(path.replace(/^(disk|memory)\./, ''))
  return (isDurable(path) ? 3 : 1) + (before === undefined ? 0 : 0.5) + (isNested ? 0 : 1)
}

/** Shortens each side by itself, so that a long old value cannot hide the new one. */
export function changeText({ path, before, after }: StateChange): string {
  const whole = (before === undefined ? [after] : [before, after]).map((value) => compact(formatValue(value)))
  const room = Math.max(MAX_WIDTH / 2, MAX_WIDTH - path.length - (whole.length === 1 ? 0 : ':  → '.length))
  const sides = textWidth(whole.join('')) > room ? withoutCommonStart(whole) : whole
  const width = Math.max(room / sides.length, sides.length === 1 ? 0 : room - Math.min(...sides.map(textWidth)))
  return `${path.replace(/^memory\./, '')}: ${sides.map((side) => shorten(side, Math.floor(width))).join(' → ')}`
}

function withoutCommonStart(sides: readonly string[]): readonly string[] {
  const [before = [], after = []] = sides.map((side) => [...side])
  const differsAt = before.findIndex((character, at) => character !== after[at])
  const cut = differsAt - CONTEXT_LENGTH
  return cut > 1 ? [before, after].map((side) => `…${side.slice(cut).join('')}`) : sides
}

/** Leaves out the quotes of words. */
export function compact(text: string): string {
  const unquoted = (quoted: string, word: string): string => (/^(null|true|false|absent)$/.test(word) ? quoted : word)
  return text.replace(/"([a-z][\w.-]*)"/gi, unquoted)
}

/** Turns `{ballot: {round: 1, node: n2}}` into `{ballot: {1, n2}}`. A name with a digit is data, such as an id, and stays. */
export function withoutInnerNames(text: string): string {
  let depth = 0
  return text.replace(/"(?:[^"\\]|\\.)*"|[{}]|\b[a-z_]{2,}: /gi, (token) => {
    if (token === '{' || token === '}') depth += token === '{' ? 1 : -1
    return depth > 1 && token.endsWith(': ') ? '' : token
  })
}

function shorten(text: string, width = MAX_WIDTH): string {
  return textWidth(text) <= width ? text : ellipsize(withoutInnerNames(text), width)
}
