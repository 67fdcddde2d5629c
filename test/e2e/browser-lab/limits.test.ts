import { expect, it } from 'vitest'
import { linkOf, parseLink } from '../../../src/browser-lab/run/link.ts'
import { LIMITS, Refused } from '../../../src/browser-lab/run/recording.ts'
import { withRun } from './node-runs.ts'

it('stops a run that has too many inputs, and its link is still accepted', () =>
  withRun({ mode: 'raft' }, async (run) => {
    for (let count = 0; count < LIMITS.inputs; count++) run.press({ type: 'advance' })
    await run.tick()
    run.press({ type: 'advance' })
    await expect(run.tick()).rejects.toThrow(Refused)
    expect(parseLink(linkOf(run.recording('node'))).inputs).toHaveLength(LIMITS.inputs)
  }))
