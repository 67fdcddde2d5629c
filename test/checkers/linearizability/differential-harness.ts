import { explainNonLinearizable } from '../../../src/checkers/explain/linearizability-violation.ts'
import {
  BUILT_IN_KV,
  eventsOfSteps,
  type KvOperation,
  type KvSemantics,
  stepsByKey,
} from '../../../src/checkers/linearizability/register-model.ts'
import { searchLinearization } from '../../../src/checkers/linearizability/search.ts'
import { SearchBudget } from '../../../src/checkers/linearizability/search-budget.ts'
import { checkKey } from '../../../src/checkers/linearizability/single-key.ts'
import { StepTable } from '../../../src/checkers/linearizability/step-table.ts'
import { dropUnobservedWrites } from '../../../src/checkers/linearizability/unobserved-writes.ts'
import { checkZones } from '../../../src/checkers/linearizability/zone-test.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import { pairOperations } from '../../../src/history/operation-pairing.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { exhaustive } from './exhaustive-search.ts'
import { randomHistory } from './random-history.ts'

const MIXES = [
  ['get', 'put'],
  ['get', 'put', 'cas'],
  ['get', 'cas', 'cas', 'put'],
  ['get', 'get', 'put', 'del', 'cas'],
  ['get', 'add', 'put'],
  ['get', 'append', 'put', 'del'],
  ['get', 'put', 'cas', 'add', 'append', 'del', 'mul'],
] as const

export interface FuzzCounts {
  valid: number
  invalid: number
  byZones: number
}

/**
 * Checks that the zone algorithm, the search with and without pruning or a window, and the exhaustive search agree on small random histories, and that
 * each zone witness is a violation on its own. Throws with the offending history otherwise.
 */
export function compareJudges(count: number, seed: string): FuzzCounts {
  const random = seededRandom(seed)
  const counts = { valid: 0, invalid: 0, byZones: 0 }
  for (let round = 0; round < count; round++) {
    const history = randomHistory(random, {
      operations: random.between(2, 9),
      clients: random.between(2, 5),
      mix: random.pick(MIXES),
      values: random.chance(0.4) ? 'unique' : random.between(1, 3),
      unknown: random.pick([0, 0.15, 0.4]),
      spoilt: random.pick([0, 0.15, 0.3, 0.6]),
    })
    const semantics: KvSemantics = { ...BUILT_IN_KV, refusedCas: random.pick(['was', 'mismatch', 'none']), answers: random.chance(0.7) }
    const complaint = compareOne(history, semantics, counts)
    if (complaint !== null)
      throw new Error(`round ${round} of seed ${seed}: ${complaint}\n${history.map((event) => JSON.stringify(event)).join('\n')}`)
  }
  return counts
}

function compareOne(history: readonly HistoryEvent[], semantics: KvSemantics, counts: FuzzCounts): string | null {
  const { table, rows } = tableOf(history, semantics)
  const pruned = dropUnobservedWrites(table, rows)
  const truth = exhaustive(steps(history, semantics), null)
  if (truth) counts.valid += 1
  else counts.invalid += 1
  const results = {
    search: searchLinearization(table, rows, budget()),
    'search after pruning': searchLinearization(table, pruned, budget()),
    'search that looks ahead': searchLinearization(table, rows, budget(), undefined, 0),
    'search with a window': searchLinearization(table, rows, budget(), 0),
  }
  for (const [name, result] of Object.entries(results)) {
    if (result.verdict !== (truth ? 'valid' : 'invalid')) return `${name} says ${result.verdict}, the truth is ${truth}`
  }
  const { search: whole, 'search with a window': windowed } = results
  if ('stuck' in whole && 'stuck' in windowed && whole.stuck !== windowed.stuck) return 'the search with a window blames another operation'
  const told = truth ? null : storyComplaint(history, semantics)
  if (told !== null) return told
  const clash = checkZones(table, pruned)
  if (clash === undefined) return null
  counts.byZones += 1
  if ((clash === null) !== truth) return `zones says ${clash === null}, the truth is ${truth}`
  if (clash !== null && exhaustive(steps(eventsOfSteps(clash.map((row) => table.describe(row))), semantics), null))
    return 'the witness of zones alone is no violation'
  return null
}

/**
 * Checks that the explanation names the first impossible result and that its witness is a violation on its own. Returns what is wrong, or
 * null.
 */
function storyComplaint(history: readonly HistoryEvent[], semantics: KvSemantics): string | null {
  const { table, rows } = tableOf(history, semantics)
  const judged = checkKey(table, rows, budget())
  const story = judged.verdict === 'invalid' ? explainNonLinearizable('x', table, rows, judged) : null
  if (story === null) return 'there is no story'
  const lines = eventsOfSteps(story.witness)
  const last = lines.reduce((latest, { time }) => Math.max(latest, time), 0)
  if (
    exhaustive(
      steps(
        history.filter(({ time }) => time <= last),
        semantics,
      ),
      null,
    )
  )
    return `all is right up to the end of the story: ${story.why}`
  if (
    !exhaustive(
      steps(
        history.filter(({ time }) => time < last),
        semantics,
      ),
      null,
    )
  )
    return `it was wrong before the end of the story: ${story.why}`
  return exhaustive(steps(lines, semantics), null) ? `the witness alone is no violation: ${story.why}` : null
}

function budget(): SearchBudget {
  return new SearchBudget({ timeMs: Number.POSITIVE_INFINITY, configurations: 1_000_000 })
}

/** Returns the table of a history that has one key, and all its rows. */
export function tableOf(history: readonly HistoryEvent[], semantics = BUILT_IN_KV): { table: StepTable; rows: Int32Array } {
  const operations = pairOperations(history)
  return { table: StepTable.of(operations, semantics), rows: Int32Array.from(operations.keys()) }
}

function steps(history: readonly HistoryEvent[], semantics: KvSemantics): KvOperation[] {
  return stepsByKey(pairOperations(history), semantics).get('x') ?? []
}
