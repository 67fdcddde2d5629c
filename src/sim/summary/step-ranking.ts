/**
 * Ranks the steps of a failing run by how much they tell about its conflict. In a shrunk run nearly every step is needed, so a replay
 * without a step cannot choose among them. The ranking is a heuristic: it decides what is tested and shown, and claims nothing.
 */
import { grows } from '../../events/state-changes.ts'
import type { StateChange, Step, StepMessage } from '../../events/step-types.ts'
import { isClient } from '../../protocol/endpoint-ids.ts'
import { type Conflict, type ConflictingOperation, isRead } from './conflict.ts'
import { isUnusual } from './usual-effects.ts'
import { overlap, recordsWith, valuesIn } from './values.ts'

/** What can be remarkable about a step, and its weight. */
const WEIGHTS = {
  /** The step emits an event of the conflict, is the last to write a field that the rule read, or breaks the rule. */
  conflict: 100,
  /** A handler of the step changes other fields than it does in a run without faults, or such a run never calls it. */
  unusual: 35,
  /** After the step, its process no longer has a value of the conflict. */
  loses: 60,
  fault: 60,
  /** The step's message arrives after its sender or receiver has crashed, or has changed what the message is about. */
  late: 45,
  /** The step answers a read of the conflict, or another operation that has no value to follow. */
  answers: 55,
  duplicate: 30,
  /** The step's message has a value of the conflict, which the receiver neither keeps nor passes on. */
  ignores: 40,
  /** A message of another server changes nothing in a process whose state breaks the rule, or in a run that gets stuck. */
  unchanged: 40,
  /** The step keeps a stored value of the conflict, but changes a number beside it, such as its version or ballot. */
  restamps: 70,
  /** The step reads the clock long after an earlier step did. */
  waits: 25,
  /** The step replaces a word, such as a role or a status, with another. */
  switches: 20,
  givesUp: 15,
  /** After the step, its process has a value of the conflict that it did not have. */
  stores: 25,
  /** The step writes a field that the rule read. */
  writes: 25,
  /** The step makes a number smaller, and does not just reset it to 0. */
  decreases: 20,
  timer: 10,
  /** The step's timer changes the state and sends, or is a timeout with an effect. In a shrunk run that is mostly the start of a retry or of a recovery. */
  timesOut: 35,
  begins: 10,
  changes: 5,
} as const

export type Reason = keyof typeof WEIGHTS

/**
 * The share of a step's weight that goes to earlier steps: the sender of its message and, in its own process, the step that set its
 * timeout, the step that stored a value which it sends, the last writer of a field that it changes, and the last step that changed anything.
 */
const SHARES = { sender: 0.6, setter: 0.6, source: 0.9, writer: 0.4, predecessor: 0.3 }

/** The weight from which a share is taken is at most this, so that a step with many reasons does not lift its whole past. */
const MAX_SHARED = 70

export interface RankedStep {
  readonly step: Step
  readonly reasons: readonly Reason[]
  readonly weight: number
}

export interface Findings {
  /** See `usualEffects`. */
  readonly usual: ReadonlySet<string> | null
  /** The numbers of the steps whose message must be late for the rule to break. */
  readonly late: ReadonlySet<number>
}

/** Returns the steps, the most telling first. */
export function rankSteps(conflict: Conflict, findings: Findings): RankedStep[] {
  const { steps } = conflict
  const inherited = new Map<Step | undefined, number>()
  const ranked = steps.toReversed().map((step): RankedStep => {
    const reasons = reasonsOf(step, conflict, findings)
    const own = reasons.reduce((sum, reason) => sum + WEIGHTS[reason], 0)
    const fromLater = inherited.get(step) ?? 0
    const earlier = earlierStepsOf(step, steps)
    const sources = {
      sender: senderOf(step, steps),
      setter: conflict.timeouts.find(({ firedIn }) => firedIn.number === step.number)?.setIn,
      source: sourceOfSent(step, earlier, conflict),
      writer: earlier.findLast((other) => touch(step.changes, other.changes)),
      predecessor: earlier.findLast(({ changes }) => changes.length > 0),
    }
    for (const name of ['sender', 'setter', 'source', 'writer', 'predecessor'] as const) {
      const share = SHARES[name] * Math.min(MAX_SHARED, Math.max(own, fromLater))
      inherited.set(sources[name], Math.max(inherited.get(sources[name]) ?? 0, share))
    }
    return {
      step,
      reasons,
      weight: isImplied(step, conflict) || (onlyResends(step, conflict) && !repeatsEffect(step, steps)) ? 0 : own + fromLater,
    }
  })
  return discountRepeats(ranked.toReversed(), conflict).sort((a, b) => b.weight - a.weight)
}

/** Whether other lines show the step: a request or an operation shows what a client without state does, and a restart implies its crash. */
function isImplied({ number, kind, process, changes }: Step, { steps, operations }: Conflict): boolean {
  if (changes.length > 0) return false
  if (kind === 'crash') return steps.slice(number).some((later) => later.process === process)
  if (operations.some((operation) => operation.steps.includes(number)) && kind !== 'recover') return true
  // In the recovery phase a request can arrive without a step of its own.
  if (kind === 'invoke' && steps.at(-1)?.kind === 'recover') return false
  return kind === 'sync' || kind === 'network' || (isClient(process ?? '') && kind !== 'timer' && number < steps.length)
}

/** Whether a timer only sends what its process has sent before, and at most counts its tries. `sentBefore` is of the same step. */
export function onlyResends(step: Step, { steps }: Conflict, sentBefore: readonly StepMessage[] = []): boolean {
  const { kind, number, sent, changes, notes } = step
  if (kind !== 'timer' || number === steps.length || sent.length === 0 || notes.length > 0 || !changes.every(grows)) return false
  const earlier = new Set([...earlierStepsOf(step, steps).flatMap((other) => other.sent), ...sentBefore].map(contentOf))
  return sent.every((message) => earlier.has(contentOf(message)))
}

/** Whether a message of this step arrives, and an equal one does too. A retry that is applied twice is a common fault. */
function repeatsEffect({ number }: Step, steps: readonly Step[]): boolean {
  const applied = steps.flatMap(({ kind, message }) => (kind === 'deliver' ? (message ?? []) : []))
  return applied.some(
    (one) => one.sentIn === number && applied.some((other) => other.sentIn < number && contentOf(other) === contentOf(one)),
  )
}

function contentOf({ from, to, type, body }: StepMessage): string {
  return JSON.stringify([from, to, type, body])
}

/** A step that does what an earlier one did, as at a second replica, tells less. */
function discountRepeats(ranked: readonly RankedStep[], conflict: Conflict): RankedStep[] {
  const seen = new Set<string>()
  return ranked.map((entry) => {
    const { kind, message, changes, sent } = entry.step
    const alike = [kind, message?.type, entry.reasons, changes.map(({ path }) => path), sent[0]?.type]
    const key = JSON.stringify([alike, valuesIn([message?.body, changes], conflict.values)])
    const isRepeat = seen.has(key) && !entry.reasons.includes('conflict') && !entry.reasons.includes('fault')
    seen.add(key)
    return isRepeat ? { ...entry, weight: entry.weight / 2 } : entry
  })
}

function reasonsOf(step: Step, conflict: Conflict, { usual, late }: Findings): Reason[] {
  const { number, kind, changes, message, process } = step
  const { steps, values } = conflict
  const held = valuesIn(earlierStepsOf(step, steps).at(-1)?.state, values)
  const kept = valuesIn([step.state, step.sent], values)
  const writes = (other: Step): boolean => other.process === process && other.changes.some((change) => isRead(change, other, conflict))
  const isBetweenServers = message !== undefined && !isClient(message.from) && !isClient(message.to)
  const isEmitter = conflict.events.some((emitted) => emitted.step === number)
  const effects = Number(changes.length > 0) + Number(step.sent.length > 0)
  const ownChanges = step.parts?.find(({ isNamed }) => isNamed)?.changes ?? changes
  const mayBeIgnored = conflict.retries !== null || conflict.states.some((state) => state.process === process)
  const facts: Record<Reason, boolean> = {
    conflict: isEmitter || number === steps.length || (writes(step) && !steps.slice(number).some(writes)),
    unusual: usual !== null && isUnusual(step, usual),
    loses: changes.some((change) => loses(change, step, conflict)),
    fault: kind === 'crash' || kind === 'restart' || kind === 'fault',
    late: late.has(number),
    answers: conflict.operations.some((operation) => answersWithoutValue(step, operation, conflict)),
    duplicate: step.isDuplicate === true,
    ignores: isBetweenServers && valuesIn(message.body, values).some((value) => !kept.includes(value) && !held.includes(value)),
    unchanged: isBetweenServers && kind === 'deliver' && ownChanges.length === 0 && mayBeIgnored,
    givesUp: conflict.giveUps.has(number) && kind !== 'recover',
    stores: changes.some(({ path, after }) => valuesIn(after, values).some((value) => isDurable(path) || !held.includes(value))),
    restamps: changes.some((change) => restamps(change, step, conflict)),
    writes: writes(step),
    decreases: changes.some(decreases),
    waits: step.elapsed?.reason === 'clock',
    switches: changes.some(switches),
    timer: kind === 'timer',
    timesOut: kind === 'timer' && effects >= (conflict.timeouts.some(({ firedIn }) => firedIn === step) ? 1 : 2),
    begins: kind === 'invoke',
    changes: changes.length > 0,
  }
  return (Object.keys(facts) as Reason[]).filter((reason) => facts[reason])
}

/**
 * A write shows in the steps that store its value. Another operation may change nothing, even if it should, as a read that does not write
 * back. One that ends in the last step does not count, since that step passes weight to its sender.
 */
function answersWithoutValue(step: Step, { invoke, steps: [, end = 0] }: ConflictingOperation, { steps, values }: Conflict): boolean {
  return end < steps.length && senderOf(steps[end - 1], steps) === step && valuesIn(invoke.value, values).length === 0
}

/** A field of the memory that is cleared while the step answers or ends an operation is bookkeeping, and no loss. */
export function loses({ path, before, after }: StateChange, { kind, process, state, sent, notes }: Step, { values }: Conflict): boolean {
  const answers = kind === 'recover' || sent.some(({ to }) => isClient(to)) || (isClient(process ?? '') && notes.length > 0)
  if (answers && !isDurable(path) && (after ?? null) === null) return false
  const removed = valuesIn(before, values)
  const kept = removed.length === 0 ? [] : valuesIn([state, sent], values)
  return removed.some((value) => !kept.includes(value))
}

export function restamps({ path, before, after }: StateChange, { state, changes }: Step, { values }: Conflict): boolean {
  if (!isDurable(path) || typeof before !== 'number' || typeof after !== 'number') return false
  const isStoredNow = (record: string): boolean =>
    changes.some((other) => overlap(record, other.path) && valuesIn(other.after, values).length > 0)
  return recordsWith(values, state).some((record) => isDurable(record) && overlap(record, path) && !isStoredNow(record))
}

export function decreases({ before, after }: StateChange): boolean {
  return typeof before === 'number' && typeof after === 'number' && after < before && after !== 0
}

export function switches({ before, after }: StateChange): boolean {
  return [before, after].every((value) => typeof value === 'string' && /^\D+$/.test(value))
}

export function isDurable(path: string): boolean {
  return path.startsWith('disk.')
}

/**
 * Whether, while the step's message was on its way, one end crashed or the receiver moved on: it got a newer message from the sender, wrote
 * what this step replaces, or raised again a number that it had raised when it asked for this message.
 */
export function isOvertaken({ message, kind, number, isDuplicate, changes }: Step, steps: readonly Step[]): boolean {
  if (kind !== 'deliver' || message === undefined || isDuplicate) return false
  const replaced = changes.filter((change) => change.before !== undefined && change.after !== undefined && !grows(change))
  const asking = steps[(steps[message.sentIn - 1]?.message?.sentIn ?? 0) - 1]
  const asked = asking?.process === message.to && changes.length > 0 ? asking.changes.filter(grows) : []
  return steps.slice(message.sentIn, number - 1).some((other) => {
    if (other.kind === 'crash') return other.process === message.from || other.process === message.to
    const isNewer = other.message?.from === message.from && other.message.sentIn > message.sentIn
    return other.process === message.to && (isNewer || touch([...replaced, ...asked], other.changes))
  })
}

/** Returns the last of the earlier steps that stored a value of the conflict which this step sends, but has not just received. */
function sourceOfSent({ sent, message }: Step, earlier: readonly Step[], { values }: Conflict): Step | undefined {
  const received = valuesIn(message?.body, values)
  const own = new Set(valuesIn(sent, values).filter((value) => !received.includes(value)))
  return earlier.findLast(({ changes }) => changes.some(({ after }) => valuesIn(after, own).length > 0))
}

/** Returns the step whose handler made the message that this step delivers. */
function senderOf(step: Step | undefined, steps: readonly Step[]): Step | undefined {
  return steps[(step?.message?.heldSince ?? step?.message?.sentIn ?? 0) - 1]
}

function earlierStepsOf({ number, process }: Step, steps: readonly Step[]): Step[] {
  return steps.slice(0, number - 1).filter((other) => other.process === process)
}

function touch(changes: readonly StateChange[], others: readonly StateChange[]): boolean {
  return changes.some(({ path }) => others.some((other) => overlap(path, other.path)))
}
