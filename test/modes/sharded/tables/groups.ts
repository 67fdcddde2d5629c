/** Two groups in memory, and operations on tables that run against them: who is asked and what is stored, without network and time. */

import type { Change, StoreAnswer } from '../../../../src/modes/led/state-machine.ts'
import { Keys } from '../../../../src/modes/led/stores/keys.ts'
import type { OwnedParts } from '../../../../src/modes/sharded/owned-parts.ts'
import { readTables } from '../../../../src/modes/sharded/tables/declared.ts'
import { FragmentReader } from '../../../../src/modes/sharded/tables/fragment-reader.ts'
import { partInKey } from '../../../../src/modes/sharded/tables/keys.ts'
import { lectureTable } from '../../../../src/modes/sharded/tables/lecture.ts'
import { workOf } from '../../../../src/modes/sharded/tables/operations.ts'
import { type Fragment, type TableOperation, tableFrom } from '../../../../src/modes/sharded/tables/schema.ts'
import type { Answer, Ask, Scene, Work } from '../../../../src/modes/sharded/tables/work.ts'

/** Has every part. */
const OWNER = { lacks: () => null, instead: () => null } as unknown as OwnedParts

export class Groups {
  readonly #keys = { g1: new Keys(), g2: new Keys() }
  readonly #scene: Scene
  /** Groups that do not answer. */
  readonly silent = new Set<string>()
  /** Every question, as `g1 cas`. */
  readonly asked: string[] = []

  /** `cut`: a word for a table that is always there, or a whole definition. */
  constructor(name: string, cut: string, bug = 'none') {
    const declared = readTables(cut)
    const definition = typeof declared === 'string' ? lectureTable(name, cut) : declared.find((one) => one.name === name)
    if (definition === null || definition === undefined) throw new RangeError(`${name} cannot be cut by ${cut}`)
    this.#scene = { table: tableFrom(definition, 'slots'), bug, partOf: (fragment) => ({ id: fragment.part, group: groupOf(fragment) }) }
  }

  /** For tests that carry the questions themselves, with `answer`. */
  begin(f: TableOperation, text = ''): Work {
    return workOf[f](this.#scene, text)
  }

  /** Writes a record directly, as an earlier version may have left it. */
  store(key: string, text: string): void {
    this.#keys[groupOf({ part: `p${partInKey(key)}` })].take([[key, text]])
  }

  run(f: TableOperation, text = ''): Answer {
    const work = this.begin(f, text)
    let step = work.next([])
    while (step.done !== true) step = work.next(step.value.map((ask) => this.answer(ask)))
    return step.value
  }

  /** What the user reads. */
  say(f: TableOperation, text = ''): string {
    const { outcome, code, why, value } = this.run(f, text)
    return outcome === 'ok' ? String(value) : `${outcome === 'fail' ? 'fail' : 'unknown'} ${code}: ${why}`
  }

  answer({ fragment, f, key, value }: Ask): Answer {
    const group = groupOf(fragment)
    this.asked.push(`${group} ${f}`)
    if (this.silent.has(group)) return { outcome: f === 'get' ? 'fail' : 'info', code: 'timeout', why: 'no answer in time' }
    const keys = this.#keys[group]
    const change: Change = { client: 'c1', session: 1, f, key, value, atMs: 0 }
    const told: StoreAnswer = f === 'get' ? (new FragmentReader(OWNER, keys).lacks(key) ?? keys.read(key)) : keys.apply(change)
    if (told.status === 'ok') return { outcome: 'ok', value: told.value }
    return { outcome: 'fail', code: told.status, why: told.why ?? told.status, was: told.value }
  }
}

/** As in a new cluster of two groups. */
function groupOf({ part }: Pick<Fragment, 'part'>): 'g1' | 'g2' {
  return Number(part.slice(1)) < 32 ? 'g1' : 'g2'
}

/** The four rows of the lecture. */
export const USERS = [
  '101 Rubi Boim "Tel Aviv" Israel Normal null',
  '102 Tova Milo "Tel Aviv" Israel Premium null',
  '103 Lebron James "Los Angeles" USA Premium 1984-12-30',
  '104 Michael Jordan Chicago USA Normal 1963-02-17',
] as const

export function usersCutBy(cut: string, bug = 'none'): Groups {
  const groups = new Groups('users', cut, bug)
  for (const row of USERS) groups.run('insert', row)
  groups.asked.length = 0
  return groups
}
