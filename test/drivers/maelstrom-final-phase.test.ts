/** Tests that a workload's client learns which operations belong to the final phase. */
import { expect, test } from 'vitest'
import { WorkloadConnection } from '../../src/drivers/maelstrom/connections.ts'
import { requestOf } from '../../src/drivers/maelstrom/operation-sources.ts'
import { workloads } from '../../src/modes/maelstrom/workloads/index.ts'
import { operationOf } from '../../src/workload/client-connection.ts'

test.each([
  ['in the final phase sends no request', { final: true }, []],
  ['before it asks for the committed offsets', {}, ['list_committed_offsets']],
] as const)('a kafka assign %s', async (_name, phase, expected) => {
  const sent = []
  const call = async (_node, body) => {
    sent.push(body.type)
    return { type: 'list_committed_offsets_ok', in_reply_to: 1, offsets: {} }
  }
  const context = {
    workload: workloads.get('kafka'),
    clients: { open: () => ({ call, close() {} }) },
    nameOf: (id) => id,
    isLive: () => true,
    onTimeout() {},
  }
  const request = { ...requestOf({ f: 'assign', value: ['9'], ...phase }, 'n0'), timeoutMs: 5_000 }
  const result = await new Promise((onResult, onFailure) =>
    new WorkloadConnection(context, { id: 'c1', nodes: ['n0'], settings: {}, onResult, onFailure }).invoke(operationOf(1, request)),
  )
  expect(result).toMatchObject({ outcome: 'ok' })
  expect(sent).toEqual(expected)
})
