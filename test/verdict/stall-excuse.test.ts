import { expect, test } from 'vitest'
import { trialsOfStalledClaim } from '../../src/verdict/stall-excuse.ts'

const BRIEF = { nature: 'state', hasDeadline: false, hasLostTime: false, hadFailover: false, isStarved: false, wasOutagePredicted: false }

test.each([
  [{ hasDeadline: true }, []],
  [{ hasLostTime: true }, []],
  [{ hasLostTime: true, hasDeadline: true }, ['holds-later']],
  [{ hasLostTime: true, hadFailover: true }, ['holds-later']],
  [{ hasLostTime: true, isStarved: true }, ['holds-later', 'still-starved']],
  [{ isStarved: true, wasOutagePredicted: true }, []],
  [{ isStarved: true, nature: 'operations' }, ['accounted']],
  [{ isStarved: true, nature: 'count' }, ['still-starved', 'accounted']],
  [{ nature: 'leadership' }, ['accounted']],
])('a failed claim with %j needs the trials %j', (observed, trials) => {
  expect(trialsOfStalledClaim({ ...BRIEF, ...observed })).toEqual(trials)
})
