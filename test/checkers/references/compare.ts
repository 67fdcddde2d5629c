/** Compares one checker with its reference, on small histories of correct and faulty stores, and on single edits of them. */
import { inspect, isDeepStrictEqual } from 'node:util'
import type { CheckLimits, Verdict } from '../../../src/checkers/checker.ts'
import { REPLAY_MISMATCH } from '../../../src/checkers/execution/replay.ts'
import { BadHistory } from '../../../src/history/bad-history-error.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import { type HistoryOperation, pairOperations } from '../../../src/history/operation-pairing.ts'
import type { Random } from '../../../src/protocol/random.ts'
import { historyOf, withOneEdit } from './generated-histories.ts'
import type { Reference } from './reference.ts'

export type Check = (history: readonly HistoryEvent[], limits: CheckLimits) => Verdict

export interface Comparison {
  histories: number
  /** The histories without an execution. */
  violations: number
  /** The histories that are `valid`. */
  passes: number
  /** The histories that are `unknown`. */
  unknown: number
  /** The violations that passed with `notRuledOut`. */
  notRuledOut: number
  /** The number of each kind of mistake, and its shortest example. */
  readonly mistakes: Map<string, { count: number; example: string }>
}

/** A history, and what the reference says of it. */
interface Sample {
  /** `correct`, `edited`, or the name of the store's fault. */
  readonly source: string
  readonly operations: readonly HistoryOperation[]
  /** The history as the checker gets it. */
  readonly presented: readonly HistoryEvent[]
  readonly hasExecution: boolean
  readonly lacksEvidence: boolean
}

const AMPLE: CheckLimits = { timeMs: Number.POSITIVE_INFINITY, configurations: 1_000_000 }

/** These stop a search at its start, or partway through a small history. The verdict may then be `unknown`, but it may not be wrong. */
const TINY: readonly Partial<CheckLimits>[] = [{ timeMs: 0 }, ...[0, 1, 3, 8, 20].map((size) => ({ configurations: size, moves: size }))]

export function compare(reference: Reference, check: Check, histories: number, random: Random): Comparison {
  const result: Comparison = { histories, violations: 0, passes: 0, unknown: 0, notRuledOut: 0, mistakes: new Map() }
  for (let round = 0; round < histories; round++) {
    const sample = sampleOf(reference, round, random)
    const { source, operations, presented, hasExecution, lacksEvidence } = sample
    const { ample, curtailed } = verdictsOf(presented, check)
    for (const [limits, verdict] of [[AMPLE, ample] as const, ...curtailed])
      for (const kind of mistakesOf(verdict, sample, reference, check)) {
        const heading = `${verdict.verdict}: ${verdict.why}\nwith ${inspect(limits)}, from the ${source} store:`
        record(result, kind, `${heading}\n${linesOf(presented)}\nwitness:\n${linesOf(verdict.witness)}`)
      }
    const { verdict, why } = ample
    if (verdict === 'unknown' && !lacksEvidence && !reference.mayBeUnknown?.(operations))
      record(result, 'needless unknown', `${why}\nfrom the ${source} store:\n${linesOf(presented)}`)
    result.violations += Number(!hasExecution)
    result.passes += Number(verdict === 'valid')
    result.unknown += Number(verdict === 'unknown')
    result.notRuledOut += Number(verdict === 'valid' && !hasExecution)
  }
  return result
}

/** A quarter of the histories come from the correct store, half from faulty ones, and a quarter are edits of correct ones. */
function sampleOf(reference: Reference, round: number, random: Random): Sample {
  const kind = ['correct', 'faulty', 'faulty', 'edited'][round % 4] as string
  const fault = kind === 'faulty' ? random.pick(reference.faults) : null
  const store = reference.store(random, fault)
  const original = historyOf(store, random)
  const history = kind === 'edited' ? withOneEdit(original, store, random) : original
  const operations = pairOperations(history)
  return {
    source: fault ?? kind,
    operations,
    presented: reference.present?.(history, random) ?? history,
    hasExecution: reference.hasExecution(operations),
    lacksEvidence: reference.lacksEvidence(operations),
  }
}

/** Returns the verdict with ample limits, and those that tiny limits change. A limit that the checker did not read cannot change it. */
function verdictsOf(history: readonly HistoryEvent[], check: Check): { ample: Verdict; curtailed: (readonly [CheckLimits, Verdict])[] } {
  const wereRead = new Set<string | symbol>()
  const get = (limits: CheckLimits, name: string | symbol): unknown => {
    wereRead.add(name)
    return Reflect.get(limits, name)
  }
  const ample = check(history, new Proxy(AMPLE, { get }))
  const curtailed = TINY.filter((tiny) => Object.keys(tiny).some((name) => wereRead.has(name)))
    .map((tiny) => ({ ...AMPLE, ...tiny }))
    .map((limits) => [limits, check(history, limits)] as const)
    .filter(([, verdict]) => !isDeepStrictEqual(verdict, ample))
  return { ample, curtailed }
}

function mistakesOf({ verdict, kind, why, witness, notRuledOut }: Verdict, sample: Sample, reference: Reference, check: Check): string[] {
  const { source, operations, presented, hasExecution, lacksEvidence } = sample
  const isAdmitted = reference.isInexact === true && notRuledOut !== undefined && why.includes(notRuledOut)
  const mistakes = {
    'the reference rejects its correct store': source === 'correct' && !hasExecution,
    'false pass': verdict === 'valid' && !hasExecution && !isAdmitted,
    'pass without evidence': verdict === 'valid' && lacksEvidence,
    'false accusation': verdict === 'invalid' && hasExecution && !reference.breaksStricterRule?.(operations),
    'the replay rejects what the search found': kind === REPLAY_MISMATCH,
    'a witness without a violation': verdict !== 'invalid' && witness.length > 0,
    'the witness is not from the history': !witness.every((shown) => presented.some((event) => isSameEvent(event, shown))),
    'the witness is no proof': verdict === 'invalid' && !isProof(witness, reference, check),
  }
  return Object.entries(mistakes).flatMap(([mistake, isMade]) => (isMade ? [mistake] : []))
}

/** The reference cannot read a witness in the notation of `present`. */
function isProof(witness: readonly HistoryEvent[], reference: Reference, check: Check): boolean {
  try {
    if (witness.length === 0 || check(witness, AMPLE).verdict !== 'invalid') return false
  } catch (error) {
    if (error instanceof BadHistory) return false
    throw error
  }
  if (reference.present !== undefined) return true
  const operations = pairOperations(witness)
  return !reference.hasExecution(operations) || reference.breaksStricterRule?.(operations) === true
}

function isSameEvent(a: HistoryEvent, b: HistoryEvent): boolean {
  return a.time === b.time && a.process === b.process
}

function linesOf(events: readonly HistoryEvent[]): string {
  return events.map((event) => JSON.stringify(event)).join('\n')
}

function record({ mistakes }: Comparison, kind: string, example: string): void {
  const known = mistakes.get(kind) ?? { count: 0, example }
  mistakes.set(kind, { count: known.count + 1, example: example.length < known.example.length ? example : known.example })
}
