import { expect, test } from 'vitest'
import { parseLine } from '../../src/language/parser/command-parser.ts'
import { loadMode } from '../../src/modes/load-mode.ts'

test.each([
  ['q', 'quit'],
  ['next', 'step'],
  ['continue', 'speed 1'],
  ['clear', undefined],
  ['kill N1', 'kill n1'],
  ['isolate node2', 'isolate n2'],
  ['kill node9', undefined],
  ['add n6', 'join n6'],
  ['add balance', undefined],
  ['get x from n2', 'get x via=n2'],
  ['put x 1 on n2', 'put x 1 via=n2'],
  ['load 100', 'load start rate=100/s'],
  ['stop', 'load stop'],
  ['stop n2', 'kill n2'],
  ['timeout n2', 'transfer n2'],
  ['expect get a', expect.stringMatching(/^local\(/)],
])('%s is refused with the suggestion %s', async (line, nearest) => {
  const result = parseLine(line, { mode: await loadMode('raft'), nodes: ['n1', 'n2', 'n3'] })
  expect(result.ok ? 'accepted' : result.error.nearest).toEqual(nearest)
})
