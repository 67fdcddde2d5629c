/** Tests the files that a real run leaves in its folder, and the report page generated from them during and after the run. */

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { renderPageWithinLimit } from '../../../src/report/page/render-within-size-limit.ts'
import { readRecording } from '../../../src/report/recording/run-folder-reader.ts'
import { openSmall, say } from '../../lab/real-lab.ts'
import { block, labText, run } from '../../runner/run-labs-fixture.ts'

const resultIn = (folder: string): unknown => JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8'))

describe('a session at the prompt', () => {
  it('writes its page on request, and saves a result on close and for each cluster replaced by a reset', async () => {
    const lab = await openSmall({ seed: 9 })
    const first = lab.folder
    await say(lab, 'expect healthy within 20s')
    await say(lab, 'put city Oslo timeout=10s')
    await say(lab, 'check linearizable')
    expect(await say(lab, 'report')).toMatch(/^ok wrote .*report\.html \(\d+ kB\)$/)
    const page = readFileSync(join(first, 'report.html'), 'utf8')
    for (const words of ['put city Oslo', 'session still running at the time of this report', '>linearizable<'])
      expect(page).toContain(words)
    await say(lab, 'reset nodes=1')
    const second = lab.folder
    await lab.close()
    expect(resultIn(first)).toMatchObject({
      kind: 'session',
      status: 'passed',
      nodes: 3,
      checks: [{ name: 'linearizable', verdict: 'valid' }],
      // The check's own final read of the key does not count as an operation of the session.
      operations: { ok: 1 },
      reproduce: 'splitbrain --mode raft --nodes 3 --seed 9 --preset fast',
    })
    expect(resultIn(second)).toMatchObject({ kind: 'session', nodes: 1, status: 'unknown' })
    const { story, result } = await readRecording(first)
    expect(result?.kind).toBe('session')
    expect(story.lanes.map(({ id }) => id)).toEqual(['n1', 'n2', 'n3'])
    expect(story.lanes.some(({ stretches }) => stretches.some(({ weight }) => weight === 'lead'))).toBe(true)
  })
})

describe('a lab', () => {
  it('saves its text in every run folder and its result in the last, and renders the same page twice', async () => {
    const text = labText(block('One', ['> put city Oslo timeout=10s', '> reset nodes=1']) + block('Two', ['> put city Bergen timeout=10s']))
    const ran = await run({ 'a.md': text })
    const { folder } = ran.suite()
    expect(folder).not.toBeNull()
    if (folder === null) return
    const [earlier] = ran.suite().earlier ?? []
    expect(earlier).toBeDefined()
    expect(await renderPageWithinLimit(earlier ?? '')).toContain('A test (before a reset)')
    expect(readFileSync(join(folder, 'lab.md'), 'utf8')).toBe(text)
    expect(resultIn(folder)).toMatchObject({
      format: 1,
      kind: 'lab',
      status: 'passed',
      title: 'A test',
      cases: [{ heading: 'One' }, { heading: 'Two' }],
    })
    expect(existsSync(join(folder, 'report.html'))).toBe(false)
    const page = await renderPageWithinLimit(folder)
    expect(page).toContain('put city Bergen')
    expect(page).toContain('The cluster was reset')
    expect(await renderPageWithinLimit(folder)).toBe(page)
  })
})
