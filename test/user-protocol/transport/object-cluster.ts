/** Runs object roles on machines whose network and clock the test controls. */
import { loadMode } from '../../../src/modes/load-mode.ts'
import type { RoleMachine } from '../../../src/user-protocol/machine.ts'
import { programOf } from '../../../src/user-protocol/mode.ts'
import type { Program } from '../../../src/user-protocol/resolved-definition.ts'
import { folderWith } from '../../loader/protocol-files.ts'
import { startProgram } from '../machine-harness.ts'

/**
 * Starts `n1` and `n2` with these handlers. `first` is the body of an async function that `n1` runs at its first start. The code can use
 * `me`, `sleep`, `Duplex` and `note(value)`, which appends to a list that survives a restart.
 */
export async function twoNodes(first: string, handlers: string) {
  const source = `import { Duplex } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'
import { protocol } from 'splitbrain/protocol'
const p = protocol()
let note
const node = p.objectRole({ disk: { notes: [] } }, {
  async create(me) {
    note = (value) => void me.disk.notes.push(value)
    if (me.id === 'n1' && me.incarnation === 1) { ${first} }
    return {}
  },
  ${handlers}
})
export default p.define({ roles: { n: node }, nodes: 2, operations: [] })`
  const lab = startProgram(programOf(await loadMode('./a.js', folderWith({ 'a.js': source }))) as Program)
  const stateOf = (id: string) => (lab.machines.get(id) as RoleMachine).state
  return {
    ...lab,
    notes: (id: string): unknown[] => (stateOf(id).durable.disk as { notes: unknown[] }).notes,
    timers: (): string[] => ['n1', 'n2'].flatMap((id) => Object.keys(stateOf(id).timers)),
    /** Lets time pass while the network loses everything. */
    partition(ms: number): void {
      for (let passed = 0; passed < ms; passed += 100) lab.advance(100)
      lab.packets.length = 0
    },
    wait(ms: number): void {
      for (let passed = 0; passed <= ms; passed += 100) {
        lab.settle()
        if (passed < ms) lab.advance(100)
      }
    },
  }
}
