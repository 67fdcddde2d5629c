/** Declares the comparison of every registered checker with its references. */
import { describe, expect, test } from 'vitest'
import type { CheckLimits, Verdict } from '../../../src/checkers/checker.ts'
import { historyFileModels, historyModelNames } from '../../../src/checkers/history-files/checkers-by-model.ts'
import { workloadCheckers } from '../../../src/checkers/maelstrom/index.ts'
import { liveChecker } from '../../../src/checkers/maelstrom/live-verdict.ts'
import { checkers } from '../../../src/checkers/registry.ts'
import { checkTransactions } from '../../../src/checkers/transactions/check-transactions.ts'
import type { TransactionKind } from '../../../src/checkers/transactions/types.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { quickOr } from '../../quick-tier.ts'
import { compare } from './compare.ts'
import { COORDINATION } from './coordination/index.ts'
import { KEYS } from './keys/index.ts'
import { LOGS } from './logs/index.ts'
import type { Catalog } from './reference.ts'
import { TRANSACTIONS } from './transactions/index.ts'

export const CATALOGS: readonly Catalog[] = [COORDINATION, KEYS, LOGS, TRANSACTIONS]

/** These are reports, which are never `invalid`, and a statistical test that needs 500 reads. `test/checkers/staleness/` tests them. */
const NO_MODEL = ['availability', 'staleness', 'pbs']

interface Registry {
  readonly names: readonly string[]
  check(name: string, history: readonly HistoryEvent[], limits: CheckLimits, models: readonly string[]): Verdict
}

const REGISTRIES: Readonly<Record<keyof Catalog, Registry>> = {
  lab: { names: [...checkers.keys()], check: (name, history, limits) => checkers.get(name).check(history, limits) },
  file: {
    names: historyModelNames,
    check: (name, history, limits, models) =>
      historyFileModels.get(name)?.check(history, limits) ??
      checkTransactions(history, { kind: name as TransactionKind, models, limits }).verdict,
  },
  maelstrom: {
    names: [...workloadCheckers.keys()],
    check: (name, history, limits, consistencyModels) =>
      liveChecker(name, { consistencyModels, isStrict: true, finalFromNs: 0 }).check(history, limits),
  },
}

const casesOf = (catalogs: readonly Catalog[], registry: string) => catalogs.flatMap((catalog) => Object.entries(catalog[registry] ?? {}))

export function checkersWithoutReference(): string[] {
  return Object.entries(REGISTRIES).flatMap(([registry, { names }]) => {
    const known = [...NO_MODEL, ...casesOf(CATALOGS, registry).map(([name]) => name)]
    return names.filter((name) => !known.includes(name)).map((name) => `${registry} ${name}`)
  })
}

/** Declares one test for each pair of checker and reference. Each test's annotation has its counts. */
export function describeComparisons(catalogs: readonly Catalog[], histories = quickOr(100, 200), seed = 'unit'): void {
  const registries = Object.entries(REGISTRIES).filter(([registry]) => casesOf(catalogs, registry).length > 0)
  describe.each(registries)('%s', (registry, { check }) => {
    for (const [name, references] of casesOf(catalogs, registry))
      for (const reference of references)
        test(`${name}: ${reference.name}`, async ({ annotate }) => {
          const models = reference.model === undefined ? [] : [reference.model]
          const random = seededRandom(`${seed}/${registry}/${name}/${reference.name}`)
          const { mistakes, ...counts } = compare(reference, (history, limits) => check(name, history, limits, models), histories, random)
          await annotate(JSON.stringify(counts))
          const examples = [...mistakes].map(([kind, { count, example }]) => `${kind}, ${count} times. ${example}`)
          expect(mistakes.size, examples.join('\n\n')).toBe(0)
          expect(counts.notRuledOut / counts.violations, 'the share of violations that pass with a caveat').toBeLessThan(1 / 3)
          expect(Math.min(counts.passes, counts.violations) / histories, 'both verdicts are frequent').toBeGreaterThan(0.05)
        })
  })
}
