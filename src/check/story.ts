/**
 * Why the operations of one key cannot be in one order, as a person would tell it: the first answer that was wrong, and who had done what
 * before it. The one place where this is put into words: terminal, reports, pages and replay show these.
 */
import type { Operation } from '../history/operations.ts'
import type { Violation } from './clusters.ts'
import { copiesOf } from './copies.ts'
import { Deadline } from './deadline.ts'
import { textOf } from './elements.ts'
import { firstBreach } from './first-breach.ts'
import { judgeKey, type KeyVerdict } from './judge-key.ts'
import { type KvOperation, type KvSemantics, type Step, stepsByKey, type Value } from './kv-steps.ts'
import { mutexStory } from './mutex-story.ts'
import { actor, clockOf, deed, found, titled, valueWords } from './phrases.ts'
import { changes, leaves, mayLeave, needs, type Replaced, replacedBy } from './replaced-by.ts'
import { IMPOSSIBLE, Values } from './values.ts'
import { showValue } from './words.ts'

/** To find the beginning, and what would have been right: a search that takes longer leaves the story less exact, never untrue. */
const LIMITS = { timeMs: 5_000, configurations: 500_000 } as const
/** Operations or values that are tried as an explanation, the newest first. */
const MOST_TRIED = 20

/**
 * `operations`: all of one key, refused ones too, known to fit no order. `stuckAt`: where a search could not go on, if one was needed. Null: within
 * the limits no explanation was found.
 */
export function storyOf(key: string, operations: readonly Operation[], semantics: KvSemantics, stuckAt?: number): Violation | null {
  const deadline = new Deadline(LIMITS)
  const stepsOf = (some: readonly Operation[]) => stepsByKey(some, semantics).get(key) ?? []
  const judge = (steps: readonly KvOperation[]) => judgeKey(steps, semantics.initial, deadline)
  const broken = (some: readonly Operation[]): boolean | null => {
    const { verdict } = judge(stepsOf(some))
    return verdict === 'unknown' ? null : verdict === 'invalid'
  }
  const beginning = firstBreach(operations, broken, stuckAt)
  if (beginning === null) return null
  const steps = stepsOf(beginning.operations)
  const last = steps.find(({ operation }) => operation === beginning.last)
  const scene: Scene = {
    key,
    all: operations,
    others: steps.filter((one) => one !== last),
    initial: semantics.initial,
    fits: (some) => judge(some).verdict === 'valid',
    evidence: () => evidence(steps, last ?? null, judge),
  }
  // What was refused did not happen: do the others fit without it?
  if (last === undefined || (last.operation.outcome === 'fail' && !scene.fits(scene.others))) return refusedButSeen(scene, beginning.last)
  const known = mayHaveBeen(scene, needs(last.step))
  return (
    mutexStory(key, scene.others, last, scene.evidence) ??
    severalValues(scene, last) ??
    refusedForNothing(scene, last) ??
    bothWon(scene, last) ??
    (known ? stale(scene, last) : null) ??
    counted(scene, last) ??
    (known ? null : fromNowhere(scene, last)) ??
    wrong(scene, last)
  )
}

/** Without reads that add nothing; where that is too much to read, what the judge names. */
function evidence(
  steps: readonly KvOperation[],
  last: KvOperation | null,
  judge: (some: readonly KvOperation[]) => KeyVerdict,
): readonly KvOperation[] {
  const written = steps.filter((one) => changes(one) || one === last)
  const enough = judge(written).verdict === 'invalid' ? written : steps
  if (enough.length <= MOST_TRIED) return enough
  const verdict = judge(steps)
  return verdict.verdict === 'invalid' ? verdict.witness : last === null ? [] : [last]
}

interface Scene {
  readonly key: string
  /** Of the whole history. */
  readonly all: readonly Operation[]
  /** All that had been asked when the wrong answer came, without the wrong one. */
  readonly others: readonly KvOperation[]
  readonly initial: Value
  fits(steps: readonly KvOperation[]): boolean
  /** Operations that show it, where no story picks out a few. */
  evidence(): readonly KvOperation[]
}

/** Somebody had seen what was then refused. */
function refusedButSeen({ key, others, evidence }: Scene, refused: Operation): Violation {
  const { f, invoke } = refused
  const value = textOf(f === 'cas' && Array.isArray(invoke.value) ? invoke.value[1] : invoke.value)
  const reader = others.find(
    ({ step, open, end }) => !open && needs(step) === value && !others.some((one) => one.begin < end && mayLeave(one, value)),
  )
  const at = clockOf(reader === undefined ? [refused] : [reader.operation, refused])
  if (reader === undefined) {
    const why = `${deed(refused)} was refused at ${at(refused)}, but answers before that show that it happened`
    return { why: titled('refused', key, why), witness: [...evidence(), ...asStep(refused)] }
  }
  const why = `${found(reader)} at ${at(reader.operation)}, but ${deed(refused)} was refused at ${at(refused)}, and nobody else had written it`
  return { why: titled('refused', key, why), witness: [reader, ...asStep(refused)] }
}

/** Of an operation that is no evidence: for its lines alone. */
function asStep(operation: Operation): KvOperation[] {
  return [{ operation, step: { kind: 'absurd' }, open: false, begin: operation.begin, end: operation.end }]
}

/** A cas refused although the key held, in every order that fits the other answers, what it expected. */
function refusedForNothing({ key, evidence }: Scene, { operation, step }: KvOperation): Violation | null {
  const { value } = operation.invoke
  if ((step.kind !== 'absurd' && step.kind !== 'see-not') || !Array.isArray(value)) return null
  const although =
    step.kind === 'absurd' ? `although it found ${showValue(value[0])}, as expected` : `although the key held ${showValue(value[0])}`
  const why = `${deed(operation)} was refused at ${clockOf([operation])(operation)}, ${although}`
  return { why: titled('wrong', key, why), witness: evidence() }
}

function severalValues({ key }: Scene, last: KvOperation): Violation | null {
  if (last.step.kind !== 'see-many') return null
  const { length } = last.step.values
  const why = `${found(last)} at ${clockOf([last.operation])(last.operation)}: ${length} values at once, where one copy of the key holds one`
  return { why: titled('several', key, why), witness: [last] }
}

/** Two cas from a value that was there once. A cas without an answer won if somebody read what it wrote. */
function bothWon({ key, others, initial }: Scene, last: KvOperation): Violation | null {
  const second = last.step.kind === 'swap' ? last : makerOf(others, needs(last.step))
  if (second?.step.kind !== 'swap') return null
  const { from } = second.step
  const first = others.find((one) => one !== second && !one.open && one.step.kind === 'swap' && one.step.from === from)
  const makers = others.filter((one) => mayLeave(one, from))
  if (first === undefined || makers.length + (from === initial ? 1 : 0) !== 1) return null
  const at = clockOf([first.operation, last.operation])
  const pair = [first, second].sort((a, b) => a.begin - b.begin)
  const named = pair.map((one) => {
    const proof = one === second && second !== last ? `as ${found(last)} at ${at(last.operation)}` : at(one.operation)
    return `${deed(one.operation)} (${proof})`
  })
  const once = from === null ? ', but only the first can have found no value' : ` from ${showValue(from)}, which was written only once`
  const why = `${named.join(' and ')} both succeeded${once}`
  return { why: titled('won', key, why), witness: [...makers, ...pair, last] }
}

/** Who put it there. Of several, one without an answer need not have succeeded. */
function makerOf(others: readonly KvOperation[], value: Value | undefined): KvOperation | undefined {
  const makers = value === undefined ? [] : others.filter((one) => changes(one) && leaves(one.step) === value)
  return makers.length === 1 ? makers[0] : makers.find(({ open }) => !open)
}

/** Somebody may have put it there, or it was there at first. */
function mayHaveBeen({ others, initial }: Scene, value: Value | undefined): boolean {
  return value === undefined || value === initial || others.some((one) => mayLeave(one, value))
}

/** A value that nobody had written: never, only later, or in vain. */
function fromNowhere({ key, all }: Scene, last: KvOperation): Violation | null {
  const value = needs(last.step)
  if (value === undefined || value === null) return null
  const writer = all.find(({ f, outcome, invoke, begin }) => {
    const wrote = f === 'cas' && Array.isArray(invoke.value) ? invoke.value[1] : invoke.value
    // An add of 5 that was answered 12 has not written 5.
    return f !== 'get' && f !== 'read' && (outcome === 'fail' || begin > last.end) && begin !== last.begin && String(wrote) === value
  })
  if (writer === undefined) {
    const why = `${found(last)} at ${clockOf([last.operation])(last.operation)}, but nobody ever wrote it`
    return { why: titled('nobody', key, why), witness: [last] }
  }
  const late = writer.begin > last.end
  const at = clockOf(late ? [last.operation, { ...writer, completion: null }] : [last.operation, writer])
  const what = late
    ? `was only asked at ${at({ ...writer, completion: null })}`
    : `had been refused at ${at(writer)}, and nobody else wrote it`
  const why = `${found(last)} at ${at(last.operation)}, but ${deed(writer)} ${what}`
  return { why: titled('nobody', key, why), witness: late ? [last] : [last, ...asStep(writer)] }
}

/** The value had been there, and was gone. */
function stale({ key, others, initial }: Scene, last: KvOperation): Violation | null {
  const value = needs(last.step)
  if (value === undefined) return null
  const replaced = replacedBy(value, last.begin, others, initial)
  if (replaced !== null) {
    const at = clockOf([replaced.by.operation, last.operation])
    const why = `${found(last)} at ${at(last.operation)}, but ${replacement(value, replaced)} at ${at(replaced.by.operation)}`
    return { why: titled('stale', key, why), witness: [...replaced.makers, replaced.by, last] }
  }
  // The value is that of a cas without an answer: whoever reads it shows that the cas succeeded, and what it had found was gone.
  const cas = makerOf(others, value)
  if (cas?.step.kind !== 'swap' || !cas.open) return null
  const { from } = cas.step
  const before = replacedBy(
    from,
    cas.begin,
    others.filter((one) => one !== cas),
    initial,
  )
  if (before === null) return null
  const at = clockOf([before.by.operation, last.operation])
  const why =
    `${found(last)} at ${at(last.operation)}, so ${deed(cas.operation)} succeeded, but ${replacement(from, before)} at ` +
    `${at(before.by.operation)}, before that cas was asked`
  return { why: titled('stale', key, why), witness: [...before.makers, before.by, cas, last] }
}

/** `c2 had already replaced it with Bergen`; `c9 had already read Bergen, which is newer`. */
function replacement(value: Value, { by }: Replaced): string {
  const name = actor(by.operation.invoke)
  const left = leaves(by.step) ?? null
  if (!changes(by)) return `${found(by).replace(/ (read|found) /, ' had already $1 ')}${left === null ? '' : ', which is newer,'}`
  if (left === null) return `${name} had already deleted it`
  return value === null ? `${name} had already written ${showValue(left)}` : `${name} had already replaced it with ${showValue(left)}`
}

/** Values that many operations make: is the answer right if one of them had not happened, or had happened twice? */
function counted({ key, others, fits, evidence }: Scene, last: KvOperation): Violation | null {
  const steps = [...others, last]
  if (!steps.some(({ step }) => step.kind === 'change')) return null
  const tried = others.filter((one) => changes(one) && !one.open && one.end < last.end).slice(-MOST_TRIED)
  const tell = (kind: 'lost' | 'twice', one: KvOperation, what: string): Violation => {
    const at = clockOf([one.operation, last.operation])
    const confirmed = one === last ? '' : `, confirmed at ${at(one.operation)},`
    const why = `${found(last)} at ${at(last.operation)}, as if ${deed(one.operation)}${confirmed} had ${what}`
    const pair = [...new Set([one, last])]
    return { why: titled(kind, key, why), witness: fits(pair) ? evidence() : pair }
  }
  const lost = tried.findLast((one) => fits(steps.filter((other) => other !== one)))
  if (lost !== undefined) return tell('lost', lost, 'never happened')
  // First those that are known to have been sent more than once.
  const mayBe = [last, ...tried.toReversed()].toSorted((a, b) => copiesOf(b.operation) - copiesOf(a.operation))
  const twice = mayBe.find((one) => one.step.kind === 'change' && fits([...steps, again(one)]))
  return twice === undefined ? null : tell('twice', twice, 'happened twice')
}

function again(one: KvOperation): KvOperation {
  const step = one.step.kind === 'change' ? { ...one.step, result: undefined } : one.step
  return { ...one, step, open: true, end: Number.POSITIVE_INFINITY }
}

/** With the answer that would have been right, if it can be told. */
function wrong({ key, others, initial, fits, evidence }: Scene, last: KvOperation): Violation {
  const known = [...new Set([initial, ...others.flatMap((one) => leaves(one.step) ?? [])])].slice(-MOST_TRIED)
  const right = known.flatMap((value) => answeredAfter(last.step, value)).find((step) => fits([...others, { ...last, step }]))
  const at = clockOf([last.operation])(last.operation)
  const what =
    right === undefined ? 'no order of the operations before it allows that' : `${valueWords(leaves(right) ?? null)} would have been right`
  return { why: titled('wrong', key, `${found(last)} at ${at}, but ${what}`), witness: [...new Set([...evidence(), last])] }
}

/** The same step, answered as it would be where the key holds this value. */
function answeredAfter(step: Step, value: Value): Step[] {
  if (step.kind === 'see') return [{ kind: 'see', value }]
  if (step.kind !== 'change') return []
  const values = new Values()
  const made = values.compile({ ...step, result: undefined })(values.intern(value))
  return made === IMPOSSIBLE ? [] : [{ ...step, result: values.valueOf(made) }]
}
