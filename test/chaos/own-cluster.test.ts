import { expect, test } from 'vitest'
import { clusterProblem, executeOwnCommand } from '../../src/chaos/own-cluster.ts'

const problemAfter = (status, code?) =>
  executeOwnCommand({ do: async () => ({ status, code, text: 'the reason' }) }, 'heal', new AbortController().signal).catch(clusterProblem)

test('a refused command of chaos is not blamed on the service', async () => {
  expect(await problemAfter('refused')).toEqual({ kind: 'refused', why: expect.stringMatching(/heal.*the reason/) })
  expect(await problemAfter('fail')).toMatchObject({ kind: 'not-serving' })
  expect(await problemAfter('ok')).toBeUndefined()
})

test('a busy computer is not blamed on the service', async () => {
  expect(await problemAfter('unknown', 'stall')).toMatchObject({ kind: 'stalled' })
})

test('a mistake in the code is no problem of the cluster', () => {
  expect(() => clusterProblem(new TypeError('a mistake'))).toThrow(TypeError)
})
