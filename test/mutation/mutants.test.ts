import { runInNewContext } from 'node:vm'
import { transform } from 'esbuild'
import { expect, test } from 'vitest'
import { instrument, listMutants } from './mutants.mjs'

test.each([
  ['(n as number)++', 3, 1],
  ['--(n as unknown as number)', 1, 3],
  ['(n satisfies number)++', 3, 1],
  ['(n as number) += 5', 7, -3],
])('%s compiles, and gives %i without its mutant and %i with it', async (statement, original, mutated) => {
  const source = `let n = 2; ${statement}; n`
  const { files, mutants } = await instrument(await listMutants('cast.ts', source), () => source)
  const { code } = await transform(files[0]?.content ?? '', { loader: 'ts' })
  expect(runInNewContext(code)).toBe(original)
  expect(runInNewContext(code, { __stryker__: { activeMutant: mutants[0]?.id } })).toBe(mutated)
})
