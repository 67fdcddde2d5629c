/** The fields of a history file on which each model's verdict rests. */
import { DEFAULT_NEEDS, type FieldNeeds, ORDER_ONLY } from '../../history/formats/fields/stand-ins.ts'
import { operationsOf } from '../../models/operations.ts'

const KEYED: FieldNeeds = { ...DEFAULT_NEEDS, key: 'needed' }
const KEYED_WITH_UPDATES: FieldNeeds = { ...KEYED, results: new Set([...DEFAULT_NEEDS.results, 'add', 'mul', 'append']) }

const NEEDS_BY_MODEL: Readonly<Record<string, FieldNeeds>> = {
  kv: KEYED_WITH_UPDATES,
  'kv-strings': KEYED,
  'nothing-lost': KEYED,
  versions: KEYED,
  sessions: KEYED,
  staleness: { ...KEYED, time: 'durations' },
  watches: KEYED,
  locks: { ...KEYED, time: 'durations', arguments: new Set(['lock', 'renew']), lockOperations: operationsOf('locks') },
  'at-least-once': {
    ...DEFAULT_NEEDS,
    arguments: new Set(['enqueue', 'push']),
    results: new Set([...DEFAULT_NEEDS.results, 'take']),
  },
  queue: { ...DEFAULT_NEEDS, arguments: new Set(['enqueue', 'push', 'done']) },
  availability: { ...ORDER_ONLY, time: 'durations' },
  available: { ...ORDER_ONLY, time: 'needed' },
}

export function fieldNeedsOf(model: string): FieldNeeds {
  return NEEDS_BY_MODEL[model] ?? DEFAULT_NEEDS
}
