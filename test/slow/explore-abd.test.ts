import { expect, it } from 'vitest'
import { benchExplore } from '../../src/bench/explore/search-speed.ts'
import { abd } from '../explore/protocols.ts'
import { runExplore } from '../explore/run-explore.ts'

/** The flags that docs/explore.md shows. */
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
