import { describe, expect, it } from 'vitest'
import { naiveSearch } from '../../../src/bench/explore/naive-search.ts'
import { paxos } from '../../../src/bench/explore/paxos.ts'
import { benchExplore } from '../../../src/bench/explore/search-speed.ts'
import { runSearch } from '../../../src/explore/run-search.ts'
import { toProgram } from '../../../src/user-protocol/resolved-definition.ts'
import { abd, twoNotes } from '../../explore/protocols.ts'
import { NO_LIMITS, runExplore } from '../../explore/run-explore.ts'

describe('against the naive search', () => {
  const oneAcceptor = { ...paxos, nodes: 1 }
  it.each([
    ['Paxos', { ...paxos, nodes: 2 }, 'none', 0, 0],
    ['Paxos with a timer and a crash', oneAcceptor, 'none', 1, 1],
    ['Paxos without duplicates', { ...oneAcceptor, faults: { duplicate: false } }, 'none', 0, 2],
    ['Paxos with a bug', oneAcceptor, 'own-value', 1, 1],
    ['notes', twoNotes(() => true), 'none', 2, 0],
  ])('%s has the same states and verdict', async (_, definition, bug, crashes, timers) => {
    const program = toProgram(definition, 'test')
    const naive = naiveSearch({ program, bug, crashes, timers, maxStates: Number.POSITIVE_INFINITY })
    const bounds = { nodes: program.nodeCount, scripts: [], crashes, timers, depth: 1000, states: Number.POSITIVE_INFINITY }
    const { search } = await runSearch({ program, bug, bounds, reduces: false }, NO_LIMITS)
    // The state table also holds one pre-start state per process, which the naive search does not count.
    if (naive.failsAt === null) expect(search.table.size - search.space.count).toBe(naive.states)
    expect(naive.states).toBeGreaterThan(30)
    expect(naive.failsAt === null).toBe(bug === 'none')
    expect((await runExplore(definition, { crashes, timers }, {}, bug)).steps).toBe(naive.failsAt)
  })
})

/** The flags shown in docs/guides/explore.md, with the depth reduced to the 16 steps that the bug needs. */
const FLAGS = { operations: [['put'], ['get', 'get']], crashes: 0, timers: 0, depth: 16 }

it('finds that a quorum register needs the write-back of its reads', async () => {
  expect(await runExplore(abd(), FLAGS, {}, 'no-write-back')).toMatchObject({ code: 1, steps: 16 })
  expect((await runExplore(abd(), FLAGS)).code).toBe(0)
})

it('the bench measures both searches', async () => {
  const lines: string[] = []
  await benchExplore((line) => lines.push(line), 50_000)
  expect(lines.join('\n')).toMatch(/50,0\d\d states.*\n.* [\d,]+ states a second.*\n.*copying JSON: [\d,]+ states a second/)
})
