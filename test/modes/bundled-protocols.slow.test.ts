import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { loadMode } from '../../src/modes/load-mode.ts'
import { withSimulation } from '../../src/modes/load-simulation.ts'
import { modeTable } from '../../src/modes/mode-table.ts'
import { simulate } from '../../src/sim/simulate.ts'

const BUNDLED = modeTable.filter(({ kind }) => kind === 'bundled').map(({ name }) => name)

describe.each(BUNDLED)('%s', (name) => {
  it('has a check and four deliberate bugs, which its page lists', async () => {
    const { bugs, checks } = await loadMode(name)
    const page = readFileSync(`docs/modes/${name}.md`, 'utf8')
    expect(checks).toContainEqual(expect.objectContaining({ reads: 'states-and-history' }))
    expect(bugs.length).toBeGreaterThanOrEqual(4)
    expect(bugs.filter((bug) => !page.includes(`\`${bug.name}\``))).toEqual([])
  })

  // A user's file runs under guards against endless loops, state outside the node, and the real clock.
  it("passes a seed when it is loaded as a user's file", async () => {
    const mode = await withSimulation(await loadMode(`./src/modes/${name}/protocol.ts`))
    expect(mode.name).toBe(name)
    expect(simulate({ mode, seed: 1 }).violation).toBeUndefined()
  })
})
