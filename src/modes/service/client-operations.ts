/** Reads the keys `operations` and `check` of a service file: what its client program offers, and which checkers judge that. */
import { operationsOf } from '../../models/operations.ts'
import { MODEL_OF_LEVEL } from '../../models/transactions.ts'
import type { Field } from '../../util/yaml-reader.ts'
import { SERVER_OPERATIONS } from '../servers/server-mode.ts'
import { readWords } from './value-reader.ts'

/** Not an operation of its own: it says that the client passes the fencing token of a write on to the service. */
export const FENCE = 'fence'

/** Operations that belong together, with the checkers that judge them. */
interface Family {
  readonly operations: readonly string[]
  /** Without these, the checkers would have nothing to judge. */
  readonly required: readonly string[]
  readonly why: string
  readonly checks: readonly string[]
  readonly defaultChecks: readonly string[]
}

const KEYS: Family = {
  operations: SERVER_OPERATIONS,
  required: ['get'],
  why: 'every check reads the data',
  checks: ['linearizable', 'nothing-lost', 'sessions', 'set', 'set-full', 'counter'],
  defaultChecks: ['nothing-lost', 'linearizable'],
}

const QUEUES: Family = {
  operations: operationsOf('queues'),
  required: operationsOf('queues'),
  why: 'the check "queue" judges leases, and counts the remaining jobs. For a broker without leases, write check: at-least-once',
  checks: ['queue', 'at-least-once'],
  defaultChecks: ['queue'],
}

/** Replaces QUEUES in a file that names only `at-least-once` of their checks. */
const MESSAGES: Family = { ...QUEUES, operations: ['push', 'take'], required: ['push', 'take'], why: 'at-least-once compares them' }

const FAMILIES: readonly Family[] = [
  KEYS,
  {
    operations: [...operationsOf('locks'), FENCE],
    required: ['lock'],
    why: 'that operation issues the fencing tokens',
    checks: ['locks'],
    defaultChecks: ['locks'],
  },
  QUEUES,
  // A final read that misses a committed append is serializable, so only `nothing-lost` finds that loss.
  { operations: ['txn'], required: [], why: '', checks: Object.values(MODEL_OF_LEVEL), defaultChecks: ['nothing-lost', 'serializable'] },
]

/** The operations that a check implies if the file lists none, where they are fewer than those of its family. */
const DEFAULT_OPERATIONS: Readonly<Record<string, readonly string[]>> = {
  sessions: ['get', 'put'],
  set: ['get', 'append'],
  'set-full': ['get', 'append'],
  counter: ['get', 'add'],
  locks: ['lock', 'unlock'],
}

export interface ClientOffer {
  readonly operations: readonly string[]
  readonly checks: readonly string[]
}

/** Either key may be missing, and then follows from the other. */
export function readClientOffer(fields: ReadonlyMap<string, Field>): ClientOffer {
  const [checkField, operationsField] = [fields.get('check'), fields.get('operations')]
  const known = (part: 'checks' | 'operations'): string[] => FAMILIES.flatMap((family) => family[part])
  const named = checkField === undefined ? null : readWords(checkField, known('checks'))
  const hasNoLeases = named?.includes('at-least-once') === true && !named.includes('queue')
  const families = FAMILIES.map((family) => (family === QUEUES && hasNoLeases ? MESSAGES : family))
  if (operationsField === undefined) {
    const checks = named ?? KEYS.defaultChecks
    return { checks, operations: checks.length === 0 ? KEYS.operations : families.flatMap((family) => impliedOperations(family, checks)) }
  }
  const operations = readWords(operationsField, known('operations'))
  const offered = families.filter((family) => family.operations.some((f) => operations.includes(f)))
  for (const { required, why } of offered.length === 0 ? [KEYS] : offered) {
    const missing = required.filter((f) => !operations.includes(f))
    if (missing.length > 0) operationsField.fail(`operations must include ${missing.join(' and ')}, since ${why}`)
  }
  // The checkers of keys also judge the lists of `txn`.
  for (const family of families.filter((one) => !offered.includes(one) && !(one === KEYS && operations.includes('txn')))) {
    const idle = named?.find((check) => family.checks.includes(check))
    if (idle !== undefined)
      checkField?.fail(
        `${idle} cannot be checked with the listed operations. Add these to the key "operations": ${impliedOperations(family, [idle]).join(', ')}`,
      )
  }
  return { operations, checks: named ?? [...new Set(offered.flatMap(({ defaultChecks }) => defaultChecks))] }
}

function impliedOperations(family: Family, checks: readonly string[]): readonly string[] {
  const named = checks.filter((check) => family.checks.includes(check))
  // Beside `nothing-lost`, `sessions` still needs the operations that it can judge.
  const first = named.includes('sessions') ? 'sessions' : named[0]
  return first === undefined ? [] : (DEFAULT_OPERATIONS[first] ?? family.operations)
}

/** Returns the operations of the service's mode. The final reads ask for the lists of `txn` with `get`. */
export function modeOperationsOf({ operations }: ClientOffer): readonly string[] {
  return [...new Set([...operations.filter((f) => f !== FENCE && f !== 'txn'), ...(operations.includes('txn') ? ['get'] : [])])]
}

const LOAD_WEIGHTS = { lock: 30, renew: 5, unlock: 20, holder: 5, push: 20, take: 25, done: 25, queue: 2, txn: 50 }

/** Returns the weights that `load` adds to its default of put, get and cas, which writes nothing with a client that only appends or adds. */
export function loadMixOf({ operations }: ClientOffer): Readonly<Record<string, number>> {
  const weights = Object.entries({ ...(!operations.includes('put') && { append: 50, add: 50 }), ...LOAD_WEIGHTS })
  const lacksGet = operations.includes('txn') && !operations.includes('get')
  return { ...Object.fromEntries(weights.filter(([f]) => operations.includes(f))), ...(lacksGet && { get: 0 }) }
}
