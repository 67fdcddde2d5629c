/** Tests the result and the page that a lesson leaves when the student quits. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { renderPageWithinLimit } from '../../../../src/report/page/render-within-size-limit.ts'
import { play } from '../../../course/lessons/player-harness.ts'
import { block, labText } from '../../../runner/run-labs-fixture.ts'

test('a failed lesson stays failed in its result and report page after the student exits', async () => {
  const { lab, enter } = await play(labText(block('One', ['> get city', 'Turku']), 'nodes: 1'))
  try {
    expect((await enter()).phase).toMatchObject({ kind: 'failed' })
    await enter()
    expect((await enter()).phase.kind).toBe('done')
  } finally {
    await lab.close()
  }
  const result: unknown = JSON.parse(readFileSync(join(lab.folder, 'result.json'), 'utf8'))
  expect(result).toMatchObject({ kind: 'lab', status: 'failed', cases: [{ heading: 'One', status: 'failed' }] })
  expect(await renderPageWithinLimit(lab.folder)).toContain('✗</span> failed')
})
