/** The consistency models for transactions, the anomalies that each forbids, and the assumptions about registers that each justifies. */
import type { TransactionKind } from './types.ts'

export { ANOMALIES_BY_SEVERITY, CYCLE_SUFFIXES, everydayNameOf } from '../../models/anomaly-names.ts'

export const TRANSACTION_KINDS: readonly TransactionKind[] = ['list-append', 'rw-register']
export const DEFAULT_CONSISTENCY_MODEL = 'strict-serializable'

/** The assumptions about the order of a register's versions, weakest first. */
export const ASSUMPTIONS = ['wfr-keys', 'sequential-keys', 'linearizable-keys'] as const
export type Assumption = (typeof ASSUMPTIONS)[number]

/** The classes of dependency cycles, worst first. */
export const CYCLE_CLASSES = ['G0', 'G1c', 'G-single-item', 'G-nonadjacent-item', 'G2-item'] as const
export type CycleClass = (typeof CYCLE_CLASSES)[number]

interface ModelRule {
  /** The next weaker models. All that they forbid is forbidden too. */
  readonly implies: readonly string[]
  readonly forbids?: readonly string[]
  /** An assumption that holds in every history of this model. */
  readonly justifies?: Assumption
}

const RULES: ReadonlyMap<string, ModelRule> = new Map(
  Object.entries<ModelRule>({
    'read-uncommitted': { implies: [], forbids: ['G0', 'duplicate-elements', 'cyclic-versions', 'garbage-read'] },
    'read-committed': {
      implies: ['read-uncommitted'],
      forbids: ['G1a', 'G1b', 'G1c', 'dirty-update', 'incompatible-order', 'future-read'],
      justifies: 'wfr-keys',
    },
    'monotonic-atomic-view': { implies: ['read-committed'], forbids: ['OTV'] },
    'read-atomic': { implies: ['monotonic-atomic-view'], forbids: ['internal', 'fractured-read'] },
    'update-atomic': { implies: ['read-atomic'], forbids: ['lost-update'] },
    'cursor-stability': { implies: ['read-committed'], forbids: ['lost-update'] },
    'consistent-view': { implies: ['cursor-stability', 'update-atomic'], forbids: ['G-single-item'] },
    'repeatable-read': { implies: ['consistent-view'], forbids: ['G-nonadjacent-item', 'G2-item'] },
    'snapshot-isolation': { implies: ['consistent-view'], forbids: ['G-nonadjacent-item'] },
    serializable: { implies: ['snapshot-isolation', 'repeatable-read'] },
    'strong-session-read-uncommitted': { implies: ['read-uncommitted'], forbids: ['G0-process'] },
    'strong-session-read-committed': { implies: ['read-committed', 'strong-session-read-uncommitted'], forbids: ['G1c-process'] },
    'strong-session-snapshot-isolation': {
      implies: ['snapshot-isolation', 'strong-session-read-committed'],
      forbids: ['G-single-item-process', 'G-nonadjacent-item-process'],
      justifies: 'sequential-keys',
    },
    'strong-session-serializable': { implies: ['serializable', 'strong-session-snapshot-isolation'], forbids: ['G2-item-process'] },
    'strong-read-uncommitted': { implies: ['strong-session-read-uncommitted'], forbids: ['G0-realtime'] },
    'strong-read-committed': { implies: ['strong-session-read-committed', 'strong-read-uncommitted'], forbids: ['G1c-realtime'] },
    'strong-snapshot-isolation': {
      implies: ['strong-session-snapshot-isolation', 'strong-read-committed'],
      forbids: ['G-single-item-realtime', 'G-nonadjacent-item-realtime'],
      justifies: 'linearizable-keys',
    },
    'strict-serializable': { implies: ['strong-session-serializable', 'strong-snapshot-isolation'], forbids: ['G2-item-realtime'] },
  }),
)
const ALIASES: ReadonlyMap<string, string> = new Map([['strong-serializable', 'strict-serializable']])

export const CONSISTENCY_MODELS: readonly string[] = [...RULES.keys(), ...ALIASES.keys()]

export class UnknownCheckOption extends Error {
  static override readonly name = 'UnknownCheckOption'
  /** Makes the CLI exit with the code for a usage error. */
  readonly code = 'usage'
}

/** Throws UnknownCheckOption for an unknown model or assumption, or for an assumption about lists. */
export function validateCheckOptions(kind: TransactionKind, models: readonly string[], assume: readonly string[] = []): void {
  const requireKnown = (what: string, name: string, known: readonly string[]): void => {
    if (!known.includes(name))
      throw new UnknownCheckOption(`there is no ${what} ${JSON.stringify(name)}. Choose one of: ${known.join(', ')}`)
  }
  requireKnown('kind of transaction', kind, TRANSACTION_KINDS)
  for (const model of models) requireKnown('consistency model', model, CONSISTENCY_MODELS)
  for (const assumption of assume) requireKnown('assumption', assumption, ASSUMPTIONS)
  if (kind === 'list-append' && assume.length > 0)
    throw new UnknownCheckOption(
      `${assume[0]} is an assumption that applies only to the model rw-register. Remove the assumption, because a list already shows the order of its versions`,
    )
}

/** Returns the given models and all weaker ones. */
function withImplied(models: readonly string[]): ReadonlySet<string> {
  const all = new Set(models.map((model) => ALIASES.get(model) ?? model))
  for (const model of all) for (const weaker of RULES.get(model)?.implies ?? []) all.add(weaker)
  return all
}

export function forbiddenBy(models: readonly string[]): ReadonlySet<string> {
  return new Set([...withImplied(models)].flatMap((model) => RULES.get(model)?.forbids ?? []))
}

export function assumptionsJustifiedBy(models: readonly string[]): Assumption[] {
  const justified = [...withImplied(models)].map((model) => RULES.get(model)?.justifies)
  return ASSUMPTIONS.filter((assumption) => justified.includes(assumption))
}

/** Splits the models for which `isRuledOut` holds into the weakest ones (`not`) and the rest (`alsoNot`). */
export function modelsRuledOut(isRuledOut: (model: string) => boolean): { readonly not: string[]; readonly alsoNot: string[] } {
  const ruledOut = [...RULES.keys()].filter(isRuledOut).sort()
  const not = ruledOut.filter((model) => !RULES.get(model)?.implies.some((weaker) => ruledOut.includes(weaker)))
  return { not, alsoNot: ruledOut.filter((model) => !not.includes(model)) }
}
