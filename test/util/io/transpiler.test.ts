import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { runInNewContext } from 'node:vm'
import * as fc from 'fast-check'
import { expect, it, vi } from 'vitest'
import { cachedOutput } from '../../../src/util/io/transpiler/output-cache.ts'
import { OUTPUT_VERSION, transpile } from '../../../src/util/io/transpiler/transpile.ts'
import { folderWith } from '../../loader/protocol-files.ts'
import { quickOr } from '../../quick-tier.ts'

/** `_` stands for a place where the source may break its line. Each `at(0)` gets the number of its line. */
const STATEMENTS = [
  'const n$: number =_at(0) +_at(0)',
  'interface I$ {_a: string;_b(): void_}',
  'function f$<T>(_a: T,_b = at(0)_) {_return (_at(0)_)_}_f$(_1_)',
  'enum E$ {_A = 1,_B_}_at(0)',
  'class C$ {_x = at(0);_constructor(_private y: number_) {_at(0)_}_}_new C$(1)',
  `const t$ = \`a_b\${_at(0)_}c\``,
  'let i$ = 0;_i$++;_[1].map((_v_) =>_at(0))',
  'namespace N$ {_export const v =_at(0)_}',
  '/* a_comment */ at(0)',
]

it('keeps every call on its line, and the result of the program', async () => {
  vi.stubEnv('XDG_STATE_HOME', folderWith({}))
  const gaps = fc.iterator(fc.constantFrom(' ', '\n', '\n\n  '), { minLength: Infinity })
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...STATEMENTS), { maxLength: 6 }), gaps, (statements, gap) => {
      const text = statements.map((one, at) => one.replace(/\$(?!\{)/g, String(at))).join(';_')
      const lines = text.replaceAll('_', () => gap.next().value).split('\n')
      const source = lines.map((line, at) => line.replaceAll('at(0)', `at(${at + 1})`)).join('\n')
      const calls = []
      const at = (line) => calls.push([line, Number(/a\.ts:(\d+)/.exec(new Error().stack)[1])])
      runInNewContext(transpile('a.ts', source), { at }, { filename: 'a.ts' })
      expect(calls).toHaveLength(text.split('at(0)').length - 1)
      expect(calls.filter(([written, seen]) => written !== seen)).toEqual([])
    }),
    { numRuns: quickOr(10, 150) },
  )
})

it('caches by content, and replaces a damaged entry', () => {
  const state = folderWith({})
  vi.stubEnv('XDG_STATE_HOME', state)
  const compile = vi.fn(() => 'output')
  for (const input of ['a', 'a', 'b']) expect(cachedOutput([input], compile)).toBe('output')
  expect(compile).toHaveBeenCalledTimes(2)
  for (const entry of readdirSync(state, { recursive: true, withFileTypes: true }).filter((one) => one.isFile()))
    writeFileSync(join(entry.parentPath, entry.name), 'junk')
  expect(cachedOutput(['a'], compile)).toBe('output')
  expect(compile).toHaveBeenCalledTimes(3)
})

it('compiles without a state folder that it can write', () => {
  vi.stubEnv('XDG_STATE_HOME', join(folderWith({ file: '' }), 'file'))
  expect(cachedOutput(['a'], () => 'output')).toBe('output')
})

it("has the compiler's version in its cache keys", () => {
  expect(OUTPUT_VERSION).toContain(JSON.parse(readFileSync('node_modules/@typescript/old/package.json', 'utf8')).version)
})
