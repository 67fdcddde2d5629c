/** Tests that this version of V8 honours the flag that keeps a node's young generation small. */
import { execFileSync } from 'node:child_process'
import { buildSync } from 'esbuild'
import { expect, it } from 'vitest'

/** Allocates objects that survive a few collections, which makes V8 enlarge the young generation, and prints its size in MB. */
const PROGRAM = `import { getHeapSpaceStatistics } from 'node:v8'
import { freezeYoungGeneration } from './src/runtime/process/young-generation.ts'
if (process.env.FREEZE === 'true') freezeYoungGeneration()
const kept = []
for (let i = 0; i < 200_000; i++) kept[i % 50_000] = [i]
console.log(getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space').space_size / 2 ** 20)`

it('keeps both semi-spaces at 1 MB under a load that otherwise enlarges them', () => {
  const { outputFiles } = buildSync({ stdin: { contents: PROGRAM, resolveDir: '.' }, bundle: true, platform: 'node', write: false })
  const youngMb = (freeze: boolean): number =>
    Number(execFileSync(process.execPath, ['-e', outputFiles[0]?.text ?? ''], { encoding: 'utf8', env: { FREEZE: String(freeze) } }))
  expect(youngMb(true)).toBeLessThanOrEqual(2)
  expect(youngMb(false)).toBeGreaterThan(4)
})
