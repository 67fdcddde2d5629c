import { expect, test } from 'vitest'
import { finalReadClients } from '../../../src/history/final-read-clients.ts'
import { labContext } from '../../../src/lab/context/lab-file-context.ts'
import { MembershipClient } from '../../../src/lab/run/membership/membership-client.ts'
import type { Run } from '../../../src/lab/run/run.ts'
import { parseLine } from '../../../src/language/parser/command-parser.ts'
import { dynamo } from '../../language/mode-syntax-fixtures.ts'

test('each pending leave gets its own client, which neither the user nor a check uses', () => {
  const asked: string[] = []
  const client = async (id: string): Promise<unknown> => {
    asked.push(id)
    return { invoke: () => new Promise(() => {}) }
  }
  const requests = new MembershipClient({ client } as unknown as Run)
  for (let i = 1; i <= 20; i++) void requests.send('leave', { node: `n${i}`, timeoutMs: 1000 })
  expect(new Set(asked).size).toBe(20)
  expect(asked.filter((id) => finalReadClients.includes(id))).toEqual([])
  expect(asked.filter((id) => parseLine(`get city as=${id}`, { ...labContext, mode: dynamo }).ok)).toEqual([])
})
