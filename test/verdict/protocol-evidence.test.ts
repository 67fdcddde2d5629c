import { expect, test } from 'vitest'
import { gapsOf, mayCloseWithMoreSeeds } from '../../src/verdict/protocol-evidence.ts'

const TIMER = { name: 'evict', ms: 300_000, node: 'n1' }
const MISSPELT = { rulesNotJudged: ['a'], unknownEvents: [{ rule: 'a', type: 'elected' }] }

test.each([
  [{}, 'sample', [], false],
  [{ hasJudged: false, rulesNotJudged: ['a'] }, 'sample', ['everything'], false],
  [{ hasJudged: false }, 'part', ['everything'], false],
  [{ rulesNotJudged: ['a', 'b'] }, 'sample', ['rule', 'rule'], true],
  [{ rulesNotJudged: ['a'], neverSucceeded: ['cas'] }, 'part', [], false],
  [{ neverSucceeded: ['cas'] }, 'sample', ['operation'], true],
  [MISSPELT, 'sample', ['event'], false],
  [MISSPELT, 'part', ['event'], false],
  [{ timersNotOutlasted: [TIMER] }, 'sample', [], false],
  [{ timersNotOutlasted: [{ ...TIMER, isRequired: true }] }, 'sample', ['timer'], true],
])('%j in a %s has the gaps %j; more seeds may help: %s', (evidence, extent, kinds, mayClose) => {
  const gaps = gapsOf({ hasJudged: true, ...evidence }, extent)
  expect([gaps.map(({ kind }) => kind), mayCloseWithMoreSeeds(gaps)]).toEqual([kinds, mayClose])
})
