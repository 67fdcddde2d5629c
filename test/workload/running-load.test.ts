import { expect, test } from 'vitest'
import type { HistoryEvent } from '../../src/history/event-types.ts'
import { RunClock } from '../../src/util/io/run-clock.ts'
import type { ClientConnection, ConnectionOptions } from '../../src/workload/client-connection.ts'
import { RunningLoad, type RunningLoadOptions } from '../../src/workload/load/running-load.ts'
import type { GeneratedOperation, OperationSource } from '../../src/workload/types.ts'

/** Returns a connection that answers each operation with its argument in a list, and notes in `closed` when it is closed. */
function echoConnection({ id: client, onResult }: ConnectionOptions, closed: string[]): ClientConnection {
  return {
    invoke: ({ id, data = null }) => void setImmediate(() => onResult({ id, outcome: 'ok', data: [data], attempts: 1 })),
    setReachable: () => {},
    set: () => {},
    giveUp: () => {},
    close: async () => void closed.push(client),
  }
}

function sourceOf(...operations: GeneratedOperation[]): OperationSource {
  return { next: () => operations.shift() ?? null, recordResult: () => {} }
}

function startLoad(options: Pick<RunningLoadOptions, 'connect'> & Partial<RunningLoadOptions>): Promise<RunningLoad> {
  return RunningLoad.start({
    plan: { clients: ['l1', 'l2'], keys: 1, rate: 0, mix: { get: 1 }, deadlineMs: 1_000, timeoutMs: 1_000, seed: '1' },
    epoch: 1,
    clock: new RunClock(),
    nodes: ['n1'],
    settings: {},
    onReport: () => {},
    onFailure: (error) => expect.unreachable(error.message),
    ...options,
  })
}

test("a load records the structured values of a driver's operations once, and skips a client without operations", async () => {
  const closed: string[] = []
  const history: HistoryEvent[] = []
  const load = await startLoad({
    connect: async (options) => echoConnection(options, closed),
    sources: [sourceOf(), sourceOf({ f: 'echo', key: '', value: null, data: { a: 1 }, final: true })],
    onReport: ({ events }) => history.push(...events),
  })
  expect(await load.stop()).toMatchObject({ ok: 1, fail: 0, info: 0 })
  expect(history).toMatchObject([
    { type: 'invoke', client: 'l2', key: null, value: { a: 1 }, final: true },
    { type: 'ok', client: 'l2', key: null, value: [{ a: 1 }], final: true },
  ])
  expect(closed).toEqual(['l1', 'l2'])
})

test('if one client cannot connect, the load closes the others and rejects', async () => {
  const closed: string[] = []
  const starting = startLoad({
    connect: async (options) => (options.id === 'l1' ? Promise.reject(new Error('refused')) : echoConnection(options, closed)),
  })
  await expect(starting).rejects.toThrow('refused')
  expect(closed).toEqual(['l2'])
})
