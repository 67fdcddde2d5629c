import { expect, test } from 'vitest'
import { primaryStatusRow } from '../../../src/modes/primary/view.ts'
import { entryLabels } from '../../../src/modes/shared/replication/entry-labels.ts'
import type { NodeView } from '../../../src/protocol/mode.ts'

function server(id: string, role: string, epochs: readonly number[], labels: readonly string[]): NodeView {
  const status = { role, epoch: 4, settled: 0, last: epochs.length, tail: epochs.map((epoch) => [epoch, 1]), labels }
  return { id, state: 'live', status, statusAgeMs: 0 }
}

test.each([
  [[2, 2, 4], [], ['a=1', 'a=2', 'a=3']],
  [[2, 2], ['a=2'], ['a=1', 'a=2']],
  [[2, 2, 2], [], []],
])("entries in a snapshot get the primary's labels only where the epochs match: %j", (epochs, own, shown) => {
  const backup = server('n1', 'backup', epochs, own)
  const primary = server('n2', 'primary', [2, 2, 4], ['a=1', 'a=2', 'a=3'])
  expect(primaryStatusRow(backup, [backup, primary], {}).strip?.labels).toEqual(shown)
})

test("a compare-and-set's label has the expected value and the new one", () => {
  const command = { kind: 'write', f: 'cas', key: 'seat', value: ['free', 'Bob'], client: 'c1', session: 1, serial: 1 } as const
  expect(entryLabels(1, 1, () => command)).toEqual(['seat free→Bob'])
})
