/** Hand-written simulator scenarios in which the `tables` checker must catch the table client's deliberate bugs. */
import { modeStoreChecker } from '../../../../checkers/mode-checker-adapter.ts'
import { tables } from '../../../../models/tables/table-checker.ts'
import { Violation } from '../../../../sim/invariants/invariant-checker.ts'
import { ShardScene } from './scenario-cluster.ts'

const TABLE = 'users'
const LIMITS = { timeMs: 60_000, configurations: 100_000 }

class TableScene extends ShardScene {
  constructor(seed: number, bug: string, fragmentation: string) {
    super(seed, { bug, settings: { 'cut-users': fragmentation } })
  }

  mustBeAsWritten(): void {
    this.sendAndWait('c5', 'table', TABLE)
    const { verdict, why } = modeStoreChecker(tables).check(this.history, LIMITS)
    if (verdict === 'invalid') throw new Violation('tables', why)
    if (verdict === 'unknown') throw new Violation('scenario', why)
  }
}

export function nullIsWritten(bug: string, seed: number): void {
  const scene = new TableScene(seed, bug, 'birthdate')
  scene.must('c1', 'insert', TABLE, '103 Lorcan Jessk "Los Angeles" USA Premium 1984-11-21')
  scene.must('c1', 'insert', TABLE, '102 Tala Murn "Tel Aviv" Israel Premium null')
  scene.mustBeAsWritten()
}

export function rowMoves(bug: string, seed: number): void {
  const scene = new TableScene(seed, bug, 'account')
  scene.must('c1', 'insert', TABLE, '101 Remi Bask "Tel Aviv" Israel Normal null')
  scene.must('c1', 'update', TABLE, '101 account=Premium')
  scene.mustBeAsWritten()
}

/** A client selects all rows while one of the two groups is down. */
export function groupIsSilent(bug: string, seed: number): void {
  const scene = new TableScene(seed, bug, 'account')
  scene.must('c1', 'insert', TABLE, '101 Remi Bask "Tel Aviv" Israel Normal null')
  scene.must('c1', 'insert', TABLE, '102 Tala Murn "Tel Aviv" Israel Premium null')
  const dead = scene.nodesOf('g2')
  for (const node of dead) scene.kill(node)
  scene.sendAndWait('c2', 'select', TABLE, 'show=user_id', { timeoutMs: 1_000 })
  for (const node of dead) scene.restart(node)
  scene.mustBeAsWritten()
}

export function rangeSpansShards(bug: string, seed: number): void {
  const scene = new TableScene(seed, bug, 'hash')
  scene.must('c1', 'insert', TABLE, '101 Remi Bask "Tel Aviv" Israel Normal null')
  scene.must('c1', 'insert', TABLE, '102 Tala Murn "Tel Aviv" Israel Premium null')
  scene.must('c2', 'select', TABLE, 'user_id=101..102')
  scene.mustBeAsWritten()
}
