import { expect, test } from 'vitest'
import { parseServiceFile } from '../../../src/modes/service/service-file-parser.ts'

const parse = (lines: string) =>
  parseServiceFile(`ports: { client: 7001 }\nstart: [server]\nclient: [client]\n${lines}`, { defaultName: 'mine', reservedNames: [] })

test.each([
  ['check: locks', 'lock unlock', 'locks'],
  ['check: [queue, set]', 'get append push take done queue', 'queue set'],
  ['operations: [txn]', 'txn', 'nothing-lost serializable'],
  ['operations: [txn]\ncheck: [snapshot-isolation, nothing-lost]', 'txn', 'snapshot-isolation nothing-lost'],
  ['operations: [get, put, lock, fence]', 'get put lock fence', 'nothing-lost linearizable locks'],
  ['check: at-least-once', 'push take', 'at-least-once'],
  ['check: [at-least-once, queue]', 'push take done queue', 'at-least-once queue'],
])('%j implies the other key', (lines, operations, checks) => {
  expect(parse(lines)).toMatchObject({ operations: operations.split(' '), checks: checks.split(' ') })
})

test.each([
  ['operations: [push, take]', 'must include done and queue'],
  ['operations: [get, put, fence]', 'must include lock'],
  [
    'operations: [get, put]\ncheck: locks',
    'locks cannot be checked with the listed operations. Add these to the key "operations": lock, unlock',
  ],
])('%j is refused', (lines, message) => {
  expect(() => parse(lines)).toThrow(message)
})
