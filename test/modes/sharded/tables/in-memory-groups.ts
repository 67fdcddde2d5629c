/** Runs table operations against two in-memory groups, without network or clock, and records which group gets each request. */

import { KvStore } from '../../../../src/models/kv-store.ts'
import type { StoreCommand, StoreResponse } from '../../../../src/models/state-machine.ts'
import { builtInTable } from '../../../../src/models/tables/built-in-tables.ts'
import { parseTableDefinitions } from '../../../../src/models/tables/definition-parser.ts'
import { buildTable, type TableFragment, type TableOperation } from '../../../../src/models/tables/table-schema.ts'
import type { ShardStateMachine } from '../../../../src/modes/sharded/group/shard-state-machine.ts'
import { shardNumberInKey } from '../../../../src/modes/sharded/shard-map/placement.ts'
import { STATEMENT_RUNNERS } from '../../../../src/modes/sharded/tables/commands.ts'
import { FragmentScanner } from '../../../../src/modes/sharded/tables/fragment-scanner.ts'
import type {
  FragmentRequest,
  StatementContext,
  StatementResult,
  StatementRun,
} from '../../../../src/modes/sharded/tables/statements/statement-steps.ts'

/** A stub that owns every shard, so it never intercepts a request. */
const OWNER = { interceptRead: () => null, intercept: () => null } as unknown as ShardStateMachine

export class Groups {
  readonly #keys = { g1: new KvStore(), g2: new KvStore() }
  readonly #scene: StatementContext
  /** Groups that do not answer. */
  readonly silent = new Set<string>()
  /** A log of all requests, each as group and operation, such as `g1 cas`. */
  readonly asked: string[] = []

  /** `cut` is either the name of a fragmentation scheme for a built-in table, or a complete table definition. */
  constructor(name: string, cut: string, bug = 'none') {
    const declared = parseTableDefinitions(cut)
    const definition = typeof declared === 'string' ? builtInTable(name, cut) : declared.find((one) => one.name === name)
    if (definition === null || definition === undefined) throw new RangeError(`${name} cannot be cut by ${cut}`)
    this.#scene = { table: buildTable(definition, 64), bug, shardOf: (fragment) => ({ id: fragment.part, group: groupOf(fragment) }) }
  }

  /** Starts a statement without running it, for tests that deliver its requests themselves by calling `answer`. */
  begin(f: TableOperation, text = ''): StatementRun {
    return STATEMENT_RUNNERS[f](this.#scene, text)
  }

  /** Writes a record directly to its group's store, to simulate data left by an earlier version. */
  store(key: string, text: string): void {
    this.#keys[groupOf({ part: `p${shardNumberInKey(key)}` })].insertRows([[key, text]])
  }

  run(f: TableOperation, text = ''): StatementResult {
    const work = this.begin(f, text)
    let step = work.next([])
    while (step.done !== true) step = work.next(step.value.map((ask) => this.answer(ask)))
    return step.value
  }

  /** Runs a statement and returns its result as the text that a user would see. */
  say(f: TableOperation, text = ''): string {
    const { outcome, code, why, value } = this.run(f, text)
    return outcome === 'ok' ? String(value) : `${outcome === 'fail' ? 'fail' : 'unknown'} ${code}: ${why}`
  }

  answer({ fragment, f, key, value }: FragmentRequest): StatementResult {
    const group = groupOf(fragment)
    this.asked.push(`${group} ${f}`)
    if (this.silent.has(group)) return { outcome: f === 'get' ? 'fail' : 'info', code: 'timeout', why: 'no answer in time' }
    const keys = this.#keys[group]
    const change: StoreCommand = { client: 'c1', session: 1, f, key, value, atMs: 0 }
    const told: StoreResponse = f === 'get' ? (new FragmentScanner(OWNER, keys).interceptRead(key) ?? keys.read(key)) : keys.apply(change)
    if (told.status === 'ok') return { outcome: 'ok', value: told.value }
    return { outcome: 'fail', code: told.status, why: told.why ?? told.status, was: told.value }
  }
}

/** Returns a shard's group under the initial assignment of a two-group cluster. */
function groupOf({ part }: Pick<TableFragment, 'part'>): 'g1' | 'g2' {
  return Number(part.slice(1)) < 32 ? 'g1' : 'g2'
}

/** The four rows of the lecture's example `users` table. */
export const USERS = [
  '101 Remi Bask "Tel Aviv" Israel Normal null',
  '102 Tala Murn "Tel Aviv" Israel Premium null',
  '103 Lorcan Jessk "Los Angeles" USA Premium 1984-11-21',
  '104 Maribel Jorvel Chicago USA Normal 1963-04-09',
] as const

export function usersCutBy(cut: string, bug = 'none'): Groups {
  const groups = new Groups('users', cut, bug)
  for (const row of USERS) groups.run('insert', row)
  groups.asked.length = 0
  return groups
}
