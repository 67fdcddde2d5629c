import { expect, test } from 'vitest'
import { createLabClient } from '../../src/api/lab-client.ts'
import type { LabThread } from '../../src/api/lab-thread.ts'

const lines: unknown[] = []
const thread = { call: async (_method: string, _lab: number, line: string) => lines.push(line) } as unknown as LabThread
const client = createLabClient(thread, { id: 1 }, 'c1')
const call = (method: string, args: readonly unknown[]): Promise<unknown> => Reflect.apply(Reflect.get(client, method), client, args)
const OPERANDS = {
  put: 2,
  get: 1,
  del: 1,
  cas: 3,
  add: 2,
  mul: 2,
  append: 2,
  lock: 1,
  renew: 1,
  unlock: 1,
  push: 2,
  take: 1,
  done: 2,
  resolve: 2,
}

test('the table names every operation of a client', () => {
  expect([...Object.keys(OPERANDS), 'id', 'transaction'].sort()).toEqual(Object.keys(client).sort())
})

test.each(Object.entries(OPERANDS))('%s sends nothing if an operand or an option is no string or number', async (method, count) => {
  lines.length = 0
  const operands = Array.from({ length: count }, (): unknown => '1')
  for (const at of operands.keys()) {
    const isNullAllowed = at > 0 && ['cas', 'resolve'].includes(method)
    for (const bad of [{ name: 'Ada' }, ['a'], () => 1, undefined, ...(isNullAllowed ? [] : [null])])
      await expect(call(method, operands.with(at, bad))).rejects.toThrow(TypeError)
  }
  await expect(call(method, [...operands, { context: {} }])).rejects.toThrow(`context of ${method} takes strings and numbers`)
  await expect(call(method, [...operands, '5s'])).rejects.toThrow('must be an object')
  expect(lines).toEqual([])
})

test('null is an absent key in cas, and the union in resolve', async () => {
  lines.length = 0
  await client.cas('k', null, 'none', { timeout: '1s' })
  await client.resolve('k', null)
  expect(lines).toEqual(['cas k none "none" as=c1 timeout=1s', 'resolve k union as=c1'])
})
