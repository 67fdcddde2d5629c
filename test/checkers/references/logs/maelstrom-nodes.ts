/** What the references for Maelstrom's workloads with final reads share. */
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import { succeeded } from '../reference.ts'

export const NODES = ['n0', 'n1']

/** Each client keeps to one node. */
export const nodeOf = (client: string): string => `n${Number(client.slice(1)) % NODES.length}`

/** Returns the marks of the final requests to each node that gets any: mostly all. Each node has its own process, which may time out. */
export function finalWorkers(random: Random): readonly Pick<HistoryEvent, 'node' | 'process' | 'final'>[] {
  const nodes = random.shuffle(NODES).slice(random.pick([0, 0, 0, 0, 0, 0, 1, 2]))
  return nodes.map((node, at) => ({ node, process: 100 + at, final: true }))
}

/** Whether nothing was acknowledged, or a node that was asked for a final read answered none. */
export function lacksFinalRead(operations: readonly HistoryOperation[], f: string): boolean {
  const asked = operations.filter((operation) => operation.f === f && operation.invoke.final && operation.completion !== null)
  const finals = succeeded(operations, f).filter(({ invoke }) => invoke.final)
  return (
    operations.every(({ outcome }) => outcome !== 'ok') ||
    asked.some((read) => !finals.some(({ invoke }) => invoke.node === read.invoke.node))
  )
}
