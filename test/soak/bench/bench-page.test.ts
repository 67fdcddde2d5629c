import { expect, it } from 'vitest'
import { benchPage } from '../../../src/bench/page/page-speed.ts'
import { needs } from '../../needs.ts'

it('the benchmark of the page reports its size, start, frame rate and memory', async () => {
  needs('chromium')
  const lines: string[] = []
  await benchPage((line) => lines.push(line), { starts: 1, frameSeconds: 1, memorySeconds: [2] })
  expect(lines).toEqual(
    [/[\d.]+ MB gzipped$/, /p50 [1-9]/, /second: [1-9]/, /: [1-9]\d+ MB after 2 s$/].map((row) => expect.stringMatching(row)),
  )
})
