import { expect, it } from 'vitest'
import { findChromium } from '../../../src/bench/page/chromium.ts'
import { benchPage } from '../../../src/bench/page/page-speed.ts'

it.runIf(findChromium() !== undefined)('the benchmark of the page reports its size, start, frame rate and memory', async () => {
  const lines: string[] = []
  await benchPage((line) => lines.push(line), { starts: 1, frameSeconds: 1, memorySeconds: [2] })
  expect(lines).toEqual(
    [/[\d.]+ MB gzipped$/, /p50 [1-9]/, /second: [1-9]/, /: [1-9]\d+ MB after 2 s$/].map((row) => expect.stringMatching(row)),
  )
})
