import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import type { ListStep, Transfer } from '../../src/models/transactions.ts'
import type { Operation } from '../../src/protocol/machine.ts'
import { RunClock } from '../../src/util/io/run-clock.ts'
import { RunningLoad } from '../../src/workload/load/running-load.ts'

/** Runs a load of three clients against connections that accept everything, and returns its operations. */
async function operationsOf(mix: Record<string, number>, epoch = 1): Promise<Operation[]> {
  const operations: Operation[] = []
  const load = await RunningLoad.start({
    plan: {
      clients: ['l1', 'l2', 'l3'],
      keys: 3,
      rate: 0,
      mix,
      deadlineMs: 1_000,
      timeoutMs: 1_000,
      seed: '1',
      transactions: { isolation: 'snapshot' },
    },
    epoch,
    clock: new RunClock(),
    nodes: ['n1'],
    settings: {},
    onReport: () => {},
    onFailure: (error) => expect.unreachable(error.message),
    connect: async ({ onResult }) => ({
      invoke: (operation) => {
        operations.push(operation)
        setImmediate(() => onResult({ id: operation.id, outcome: 'ok', attempts: 1 }))
      },
      setReachable: () => {},
      set: () => {},
      giveUp: () => {},
      close: async () => {},
    }),
  })
  while (operations.length < 300) await nextTurn()
  await load.stop()
  return operations
}

const appendsOf = (operations: readonly Operation[]): ListStep[] =>
  operations.flatMap(({ data }) => data as unknown as ListStep[]).filter(([kind]) => kind === 'append')

test('no client of any load appends an element twice to a list, and full lists are retired', async () => {
  const appends = appendsOf([...(await operationsOf({ txn: 1 }, 1)), ...(await operationsOf({ txn: 1 }, 2))])
  expect(new Set(appends.map(String)).size).toBe(appends.length)
  expect(Math.max(...appends.map(([, , element]) => Number(element)))).toBe(32)
})

test('a list-append load ends with a read of the lists in use', async () => {
  const operations = await operationsOf({ txn: 1 })
  const lastList = appendsOf(operations).at(-1)?.[1]
  expect(operations.at(-1)).toMatchObject({ final: true, data: { length: 3 } })
  expect(operations.at(-1)?.data).toContainEqual(['r', lastList, null])
})

test('a load of transfers pays between two different accounts, and reads the total of all', async () => {
  const operations = await operationsOf({ pay: 1 })
  const transfers = operations.filter(({ f }) => f === 'pay').map(({ data }) => data as Transfer)
  expect(new Set(transfers.map(({ from, to }) => `${from}${to}`.replaceAll('account', '')))).toEqual(
    new Set('12 13 21 23 31 32'.split(' ')),
  )
  expect(operations.filter(({ f }) => f === 'total').length).toBeGreaterThan(10)
  expect(operations.at(-1)).toMatchObject({ f: 'total', final: true, data: { keys: ['account1', 'account2', 'account3'] } })
  expect(operations.every(({ options }) => options?.isolation === 'snapshot')).toBe(true)
})
