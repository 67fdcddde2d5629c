/** Compares one checker with its reference, on small histories of correct and faulty stores, and on single edits of them. */
import type { Verdict } from '../../../src/checkers/checker.ts'
import { BadHistory } from '../../../src/history/bad-history-error.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import { pairOperations } from '../../../src/history/operation-pairing.ts'
import type { Random } from '../../../src/protocol/random.ts'
import { historyOf, withOneEdit } from './generated-histories.ts'
import type { Reference } from './reference.ts'

export type Check = (history: readonly HistoryEvent[]) => Verdict

export interface Comparison {
  histories: number
  /** The histories without an execution. */
  violations: number
  /** The histories that are `valid`. */
  passes: number
  /** The histories that are `unknown`, and those among them that do not lack evidence. */
  unknown: number
  givenUp: number
  /** The violations that passed with `notRuledOut`. */
  notRuledOut: number
  /** The number of each kind of mistake, and its shortest example. */
  readonly mistakes: Map<string, { count: number; example: string }>
}

/** A quarter of the histories come from the correct store, half from faulty ones, and a quarter are edits of correct ones. */
export function compare(reference: Reference, check: Check, histories: number, random: Random): Comparison {
  const result: Comparison = { histories, violations: 0, passes: 0, unknown: 0, givenUp: 0, notRuledOut: 0, mistakes: new Map() }
  for (let round = 0; round < histories; round++) {
    const source = ['correct', 'faulty', 'faulty', 'edited'][round % 4]
    const fault = source === 'faulty' ? random.pick(reference.faults) : null
    const store = reference.store(random, fault)
    const original = historyOf(store, random)
    const history = source === 'edited' ? withOneEdit(original, store, random) : original
    const operations = pairOperations(history)
    const [hasExecution, lacksEvidence] = [reference.hasExecution(operations), reference.lacksEvidence(operations)]
    const presented = reference.present?.(history, random) ?? history
    const { verdict, why, witness, notRuledOut } = check(presented)
    const isAdmitted = reference.isInexact === true && notRuledOut !== undefined && why.includes(notRuledOut)
    const mistakes = {
      'the reference rejects its correct store': source === 'correct' && !hasExecution,
      'false pass': verdict === 'valid' && !hasExecution && !isAdmitted,
      'pass without evidence': verdict === 'valid' && lacksEvidence,
      'false accusation': verdict === 'invalid' && hasExecution && !reference.breaksStricterRule?.(operations),
      'a witness without a violation': verdict !== 'invalid' && witness.length > 0,
      'the witness is not from the history': !witness.every((shown) => presented.some((event) => isSameEvent(event, shown))),
      'the witness is no proof': verdict === 'invalid' && !isProof(witness, reference, check),
    }
    for (const [kind] of Object.entries(mistakes).filter(([, isMade]) => isMade))
      record(result, kind, `${verdict}: ${why}\nfrom the ${fault ?? source} store:\n${linesOf(presented)}\nwitness:\n${linesOf(witness)}`)
    result.violations += Number(!hasExecution)
    result.passes += Number(verdict === 'valid')
    result.unknown += Number(verdict === 'unknown')
    result.givenUp += Number(verdict === 'unknown' && !lacksEvidence && !reference.mayBeUnknown?.(operations))
    result.notRuledOut += Number(verdict === 'valid' && !hasExecution)
  }
  return result
}

/** The reference cannot read a witness in the notation of `present`. */
function isProof(witness: readonly HistoryEvent[], reference: Reference, check: Check): boolean {
  try {
    if (witness.length === 0 || check(witness).verdict !== 'invalid') return false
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
