import { expect, onTestFinished, test } from 'vitest'
import { must, openSmall } from '../../../lab/real-lab.ts'

test.for([
  ['raft', {}],
  ['dynamo', { preset: 'default' }],
] as const)('%s: the answer of join has a note only if the new node connects two sides', { tags: 'deep' }, async ([mode, settings]) => {
  const lab = await openSmall({ mode, settings })
  onTestFinished(() => lab.close())
  await must(lab, 'expect healthy within 30s')
  const plain = await lab.do('join n4')
  expect([plain.status, plain.note]).toEqual(['ok', undefined])
  await must(lab, 'expect healthy within 30s', 'partition n3 | rest')
  expect(await lab.do('join n5')).toMatchObject({ status: 'ok', note: expect.stringMatching(/n5.*n1.*n3/) })
})
