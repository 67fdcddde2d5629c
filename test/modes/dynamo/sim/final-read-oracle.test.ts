/** Tests that the final-read oracle detects and names each way in which the last read of a versioned key can be wrong. */
import { describe, expect, test } from 'vitest'
import { CausalityGraph } from '../../../../src/modes/dynamo/sim/causality-graph.ts'
import { type AllowedAnomalies, checkFinalRead, checkNoPhantom } from '../../../../src/modes/dynamo/sim/final-read-oracle.ts'

const NONE: AllowedAnomalies = { isExcused: () => false, wasPurged: () => false, hasDuplicates: () => false }
const STRICT = { losesNothing: true, noFalseSiblings: true }

/** Builds a causality graph from writes such as `c2.1 over c1.1`. The prefix `-` marks a delete and `?` an unanswered write. */
function graphOf(...writes: readonly string[]): CausalityGraph {
  const graph = new CausalityGraph()
  for (const text of writes) {
    const [name = '', under = ''] = text.split(' over ')
    const op = name.replace(/^[-?]+/, '')
    graph.add({
      op,
      key: 'k',
      value: name.includes('-') ? null : `value of ${op}`,
      outcome: name.includes('?') ? 'info' : 'ok',
      over: under === '' ? [] : under.split(' '),
    })
  }
  return graph
}

describe('the causality graph', () => {
  test('superseding is transitive, even when intermediate writes are added late', () => {
    const graph = graphOf('c3.1 over c2.1')
    expect(graph.coverage(['c3.1'], 'c1.1')).toBe('unknown')
    graph.add({ op: 'c2.1', key: 'k', value: 'x', outcome: 'info', over: ['c1.1'] })
    expect(graph.isSupersededBy('c1.1', 'c3.1')).toBe(true)
    expect(graph.coverage(['c2.1'], 'c3.1')).toBe('unknown')
    graph.add({ op: 'c1.1', key: 'k', value: 'x', outcome: 'ok', over: [] })
    expect(graph.coverage(['c2.1'], 'c3.1')).toBe('uncovered')
  })

  test('a write does not supersede itself', () => {
    expect(graphOf('c1.1').isSupersededBy('c1.1', 'c1.1')).toBe(false)
  })

  test('the frontier holds the writes that no acknowledged write superseded', () => {
    const ops = (graph: CausalityGraph) => graph.frontier('k').map(({ op }) => op)
    expect(ops(graphOf('c1.1', 'c2.1', 'c3.1 over c1.1'))).toEqual(['c2.1', 'c3.1'])
    expect(ops(graphOf('c1.1', '?c2.1 over c1.1'))).toEqual(['c1.1'])
    expect(ops(graphOf('c3.1 over c2.1', 'c1.1', '?c2.1 over c1.1'))).toEqual(['c3.1'])
  })
})

describe('the final read', () => {
  const judge = (graph: CausalityGraph, seen: readonly string[], pardons: Partial<AllowedAnomalies> = {}, strictness = STRICT) => {
    checkFinalRead(graph, 'k', seen, { ...NONE, ...pardons }, strictness)
  }

  test('passes when it returns exactly the writes that were not superseded', () => {
    expect(() => judge(graphOf('c1.1', 'c2.1', 'c3.1 over c1.1'), ['c2.1', 'c3.1'])).not.toThrow()
  })

  test('lost write: an acknowledged write is neither returned nor superseded', () => {
    const graph = graphOf('c1.1', 'c2.1')
    expect(() => judge(graph, ['c1.1'])).toThrow(/c2.1 is lost/)
    expect(() => judge(graph, ['c1.1'], { isExcused: (op) => op === 'c2.1' })).not.toThrow()
    expect(() => judge(graph, ['c1.1'], {}, { losesNothing: false, noFalseSiblings: true })).not.toThrow()
  })

  test('a write with an unknown outcome may be present or absent', () => {
    const graph = graphOf('c1.1', '?c2.1 over c1.1')
    for (const seen of [['c1.1'], ['c2.1']]) expect(() => judge(graph, seen)).not.toThrow()
    expect(() => judge(graph, ['c1.1', 'c2.1'])).toThrow(/"c2.1" replaced the write "c1.1"/)
  })

  test('false sibling: a superseded write is still returned', () => {
    const graph = graphOf('c1.1', 'c2.1 over c1.1')
    expect(() => judge(graph, ['c1.1', 'c2.1'])).toThrow(/"c2.1" replaced the write "c1.1"/)
    expect(() => judge(graph, ['c1.1', 'c2.1'], { hasDuplicates: (op) => op === 'c1.1' })).not.toThrow()
  })

  test('resurrection: a deleted write is returned', () => {
    const graph = graphOf('c1.1', '-c2.1 over c1.1')
    const reaped = { wasPurged: (op: string) => op === 'c1.1' || op === 'c2.1' }
    expect(() => judge(graph, [], reaped)).not.toThrow()
    expect(() => judge(graph, ['c1.1'], reaped)).toThrow(/"c2.1" deleted the write "c1.1"/)
    expect(() => judge(graph, ['c1.1'], { isExcused: (op) => op === 'c2.1' })).not.toThrow()
  })

  test('phantom: a version was never written, was definitely refused, or has the wrong key or value', () => {
    const graph = graphOf('c1.1')
    expect(() => judge(graph, ['c1.1', 'c9.9'])).toThrow(/"c9.9", which no client sent/)
    graph.add({ op: 'c1.2', key: 'k', value: 'v', outcome: 'fail', over: [] })
    expect(() => checkNoPhantom(graph, 'k', ['c1.2'], ['v'])).toThrow(/reported as failed/)
    expect(() => checkNoPhantom(graph, 'j', ['c1.1'], ['value of c1.1'])).toThrow(/a write to the key k/)
    expect(() => checkNoPhantom(graph, 'k', ['c1.1'], ['something else'])).toThrow(/a different value than that operation wrote/)
    expect(() => checkNoPhantom(graph, 'k', ['c1.1'], null)).not.toThrow()
  })
})
