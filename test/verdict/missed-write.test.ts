import { expect, test } from 'vitest'
import { judgeMissedWrite } from '../../src/verdict/missed-write.ts'

const CALM = {
  scope: 'several',
  isClientsRead: false,
  mayLackFinalRead: false,
  isDisturbed: false,
  isUnsettled: false,
  isMissingAtLeader: false,
  nodesDiffer: false,
  hasReadAllNodes: true,
}

test.each([
  [{}, 'lost'],
  [{ nodesDiffer: true }, 'needs-agreement'],
  [{ scope: null, isUnsettled: true }, 'lost'],
  [{ scope: 'leader', isDisturbed: true, nodesDiffer: true }, 'lost'],
  [{ scope: 'leader', isClientsRead: true, mayLackFinalRead: true }, 'elsewhere'],
  [{ isClientsRead: true }, 'lost'],
  [{ isUnsettled: true, isMissingAtLeader: true }, 'under-way'],
  [{ isDisturbed: true }, 'lost'],
  [{ isDisturbed: true, nodesDiffer: true }, 'under-way'],
  [{ isDisturbed: true, nodesDiffer: true, isMissingAtLeader: true }, 'lost'],
  [{ isDisturbed: true, hasReadAllNodes: false }, 'elsewhere'],
])('with %j, a missed write is %s', (observed, ruling) => {
  expect(judgeMissedWrite({ ...CALM, ...observed })).toBe(ruling)
})
