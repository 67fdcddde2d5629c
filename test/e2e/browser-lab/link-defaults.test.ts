/** A link of 0.7.0 or earlier keeps the defaults of that version, in every mode that its run reaches. */
import { expect, it } from 'vitest'
import { parseLink } from '../../../src/browser-lab/run/link.ts'
import { give, withRun } from './node-runs.ts'

const setupOf = (lab: string, end: string) => parseLink(`${lab}&until=20&${end}&hash=0123456789abcdef`).setup

it.each([
  ['build=0.7.0-1a2b3c4d', 'basic'],
  ['defaults=0.7&build=0.8.0-1a2b3c4d', 'basic'],
  ['build=0.8.0-1a2b3c4d', 'adaptive'],
])('a link with %s has routing=%s, also after a reset through another mode', (end, routing) =>
  withRun(setupOf('mode=dynamo', end), async (run) => {
    const routings = [run.lab.run.settings.routing]
    for (const mode of ['raft', 'memcache', 'dynamo']) {
      expect(await give(run, `reset mode=${mode}`)).toMatchObject({ status: 'ok' })
      routings.push(run.lab.run.settings.routing)
    }
    expect(routings).toEqual([routing, undefined, routing, routing])
  }),
)

it('the lesson of such a link has those defaults too', () =>
  withRun(setupOf('lesson=dynamo/cap&mode=dynamo', 'build=0.7.0-1a2b3c4d'), async (run) => {
    expect(run.lab.run.settings.routing).toBe('basic')
  }))
