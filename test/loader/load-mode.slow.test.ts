import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { compileFunction } from 'node:vm'
import { gzipSync } from 'node:zlib'
import { parse } from 'acorn'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { withoutInsertions } from '../../src/loader/function-text.ts'
import { instrument } from '../../src/loader/instrument.ts'
import { Guard } from '../../src/loader/loop-and-sharing-guard.ts'
import { loadMode } from '../../src/modes/load-mode.ts'
import type { MachineMode } from '../../src/protocol/machine-mode.ts'
import { handleOf } from '../../src/protocol/mode-handle.ts'
import { seededRandom } from '../../src/protocol/random.ts'
import { loadLabs, readLabs } from '../../src/runner/lab-loader.ts'
import { programOf } from '../../src/user-protocol/mode.ts'
import { folderWith, register } from './protocol-files.ts'

const load = (files: Parameters<typeof folderWith>[0]): Promise<MachineMode> => loadMode(`./${Object.keys(files)[0]}`, folderWith(files))

/** Starts n1, and returns what the prompt would show. */
function start(mode: MachineMode): (string | null)[] {
  const machine = mode.createNode({ id: 'n1', members: ['n1'], settings: {}, bug: 'none', random: seededRandom('1') })
  const inputs = [{ kind: 'start', incarnation: 1, lostDisk: false, log: [], bulk: [] }] as const
  return machine.step({ nowUs: 0, wallMs: 0, inputs }).events.map((event) => mode.display?.describeEvent('n1', event))
}

function failureOf(work: () => unknown): string {
  try {
    work()
  } catch (error) {
    return String((error as Error).stack)
  }
  return 'nothing was thrown'
}

describe('a protocol file', () => {
  const plain = "p.define({ name: 'grüß', roles: { n1: p.role({}, { request() {} }) } })"
  const esm = `import { protocol } from 'splitbrain/protocol'\r\nconst p = protocol()\r\nexport default ${plain}`

  it.each([
    ['a.js', `#!/usr/bin/env node\n${esm}`],
    ['a.cjs', `const p = require('splitbrain/protocol').protocol()\nmodule.exports = ${plain}`],
    ['a.mts', Buffer.from(`\ufeff${esm}`, 'utf16le')],
  ])('loads as %s', async (name, content) => {
    expect((await load({ [name]: content })).name).toBe('grüß')
  })

  it('is refused in an encoding that cannot be told', async () => {
    await expect(load({ 'a.ts': Buffer.from(esm, 'latin1') })).rejects.toThrow('a.ts:3: not UTF-8')
  })

  it('imports files, JSON, and both ESM and CommonJS packages', async () => {
    const mode = await load({
      'a.ts': register({
        top: "import { one } from './lib/one.js'; import two from './two.json' with { type: 'json' }; import three from 'esm'; import { four } from 'cjs'; import { basename } from 'node:path'",
        start: 'console.log(one, two.n, three(), four, basename(import.meta.url))',
      }),
      'lib/one.ts': 'enum N { one = 1 }\nexport const one: number = N.one',
      'two.json': '{ "n": 2 }',
      'node_modules/esm/package.json': '{ "type": "module", "exports": { "import": "./i.js" } }',
      'node_modules/esm/i.js': 'let calls = await 2; export default () => ++calls',
      'node_modules/cjs/index.js': 'Object.assign(module.exports, { four: 4 })',
    })
    expect(start(mode)).toEqual(['n1 a.ts:5: 1 2 3 4 a.ts'])
  })

  it('keeps its loaded version through a handle, and is reloaded when given by path', async () => {
    const folder = folderWith({ 'a.ts': register({ rest: "name: 'old'" }) })
    const handle = structuredClone(handleOf(await loadMode('a.ts', folder)))
    writeFileSync(join(folder, 'a.ts'), register({ rest: "name: 'new'" }))
    expect([(await loadMode(handle)).name, (await loadMode('a.ts', folder)).name]).toEqual(['old', 'new'])
  })

  it("does not take a built-in mode's name", async () => {
    expect((await load({ 'raft.ts': register() })).name).toBe('raft.ts')
  })

  it('prints a bounded number of lines', async () => {
    const lines = start(await load({ 'a.ts': register({ start: "for (let i = 0; i < 5000; i++) console.error('a\\nb', i)" }) }))
    expect([lines.length, lines[0], lines.at(-1)]).toEqual([101, 'n1 a.ts:5: a b 0', expect.stringContaining('left out')])
  })
})

describe('a top-level error reports its line', () => {
  it.each([
    ['const a = = 1', 'syntax error'],
    ['let a; let a', 'already been declared'],
    ["import './gone'", 'there is no file ./gone'],
    ["import 'not-installed'", 'npm install not-installed'],
    ["import { protocol as q } from 'splitbrain'; q()", "import from 'splitbrain/protocol'"],
    ["import { protocl } from 'splitbrain/protocol'; protocl()", 'does not export protocl'],
    ["throw new Error('oh')", 'Error: oh'],
    ["await Promise.reject(new Error('oh'))", 'Error: oh'],
    ['const began = Date.now()', 'me.now'],
    ['const id = Math.random()', 'available only in a handler'],
    ['process.exit(0)', 'would end the lab'],
    ['for (;;);', 'does not end'],
  ])('%s', async (top, words) => {
    await expect(load({ 'a.ts': register({ top }) })).rejects.toThrow(new RegExp(`^[^:]*a\\.ts:2: .*${words}`))
  })

  it('an error without a line reports the file', async () => {
    await expect(loadMode('./a', folderWith({ 'a.ts': '' }))).rejects.toThrow(/no protocol file .* Did you mean .*a\.ts/)
    await expect(load({ 'a.ts': '' })).rejects.toThrow(/a\.ts: .*export default p\.define/)
    await expect(load({ 'a.ts': gzipSync('export default 1') })).rejects.toThrow(/a\.ts:1: .*an archive/)
    await expect(load({ 'a.ts': "import './b.json'", 'b.json': '{' })).rejects.toThrow('b.json is not valid JSON')
  })
})

describe('an error in a handler reports its line', () => {
  it.each([
    ["import { randomBytes } from 'node:crypto'", 'randomBytes(1, () => {})', 'has no callback'],
    ['', 'setTimeout(() => {}, 5)', 'me.after'],
    ['const sum = () => { for (let i = 0; i < 900; i++); }', 'while (true) sum()', 'does not end'],
    ['const spin = () => { try { for (let i = 0; i < 9; i++); } catch {} }', 'do spin(); while (true)', 'does not end'],
    ['let count = 0', 'count++', 'count is a variable outside the node'],
    ['namespace N { export let n = 0 }', 'N.n++', 'outside the node'],
    ['export var a', ';[a] = [1]', 'outside the node'],
    ['const seen = { ids: [] }', 'seen.ids.push(1)', 'outside the node'],
    ['const seen = new Map([[1, {}]])', 'seen.get(1).x = 1', 'outside the node'],
    ['const seen = new Set()', 'seen.add(1)', 'a Set outside the node'],
    ['class Box { static n = 0 }', 'Box.n++', 'outside the node'],
    ['class Box { n = 0 }; const box = new Box()', 'box.n++', 'outside the node'],
    ['', 'globalThis.n = 1', 'outside the node'],
  ])('%s: %s', async (top, code, words) => {
    const mode = await load({ 'a.ts': register({ top, start: code }) })
    const failure = failureOf(() => start(mode))
    expect(failure.split('\n')[0]).toContain(words)
    expect(/a\.ts:(\d+)/.exec(failure)?.[1]).toBe('5')
  })

  it('state in a closure created at load time is reported with its line', async () => {
    const mode = await load({
      'a.ts': register({ top: 'function make() { let n = 0; return () => ++n }; const next = make()', start: 'next()' }),
    })
    expect(failureOf(() => start(mode))).toMatch(/n is a variable outside the node.*a\.ts:2/s)
  })

  it('an endless loop in a rule is reported with its line', async () => {
    const rule = programOf(await load({ 'a.ts': register({ rest: 'always: { spins() { for (;;); } }' }) }))?.definition.always?.spins
    expect(failureOf(() => rule?.(null as never))).toMatch(/does not end.*a\.ts:7/s)
  })
})

it('true constants, local variables and long finite loops are accepted', async () => {
  const top = `let id = 0; const next = () => id++; const IDS = [next(), next()]; const NAMES = new Map([[1, 'a']]); const WORD = /a/g; const process = 1`
  const code = `let id = 0; IDS.forEach(() => id++); me.memory.list = [...IDS]; me.memory.list.push(2)
    outer: for (let i = 0; i < 1_500_000; i++) { if (i > 0) continue outer }
    console.log(id, NAMES.get(1), 'a'.replace(WORD, 'b'), new Date(0).getTime(), Math.max(process, 0))`
  const mode = await load({ 'a.ts': register({ top, start: code }) })
  expect([start(mode), start(mode)]).toEqual(Array(2).fill(['n1 a.ts:7: 2 a b 0 1']))
})

it('instrumented code computes the same result and keeps its line numbers', async () => {
  const { statement } = fc.letrec<{ statement: string }>((tie) => ({
    statement: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom('n++\n', ';', 'n=n*3%101;', '[0].map(()=>n+=2);', '(function(){return++n})();', '{let n=0;(()=>{n--})()}'),
      fc
        .tuple(fc.nat(7), tie('statement'), tie('statement'))
        .map(
          ([form, a, b]) =>
            [
              `for(let i=0;i<2;i++)${a}`,
              `for(const k in[1,2])${a}`,
              `do ${a}while(false)\n`,
              `if(n%2){${a}}else ${b}`,
              `if(n%2)for(const k of[1]){${a}}else{${b}}`,
              `(()=>{a:b:for(var j=0;j<2;j++){${a}continue a}})();`,
              `{${a}${b}}`,
              `switch(n%2){case 0:${a}default:${b}}`,
            ][form] ?? '',
        ),
    ),
  }))
  await fc.assert(
    fc.property(statement, (body) => {
      const code = `let n=1;${body}`
      const changed = instrument(code, parse(code, { ecmaVersion: 'latest', locations: true }))
      const guard = Object.assign(new Guard(), { fuel: 1e6 })
      expect(compileFunction(`${changed};return n`, ['$sb_guard'])(guard)).toBe(compileFunction(`${code};return n`)())
      expect(withoutInsertions(changed)).toBe(code)
      expect(changed.split('\n').length).toBe(code.split('\n').length)
    }),
    { numRuns: 100 },
  )
})

describe('a lab file', () => {
  const lab = (mode: string, line = 'get x'): string => `---\nmode: ${mode}\n---\n\`\`\`lab\n> ${line}\n\`\`\`\n`
  const select = (folder: string) => ({ paths: [join(folder, 'labs/a.md')], stdin: null, tags: [] })

  it('refers to protocols by a path relative to the lab, alongside built-in modes', async () => {
    const folder = folderWith({ 'labs/a.md': lab('[raft, ../My.ts, old/My.ts]'), 'My.ts': register(), 'labs/old/My.ts': register() })
    const [source] = await loadLabs(select(folder))
    expect(source?.lab.runs.map(({ mode, nodes }) => `${mode} ${nodes}`)).toEqual(['raft 5', 'My 1', 'old/My.ts 1'])
  })

  it("reports a protocol's error with the lab's line and the protocol's line", async () => {
    const folder = folderWith({ 'labs/a.md': lab('raft', 'reset mode=./B.ts'), 'labs/B.ts': register({ top: 'const = 1' }) })
    await expect(loadLabs(select(folder))).rejects.toThrow(/a\.md:5: .*B\.ts:2: syntax error/)
  })

  it.each([lab('./b.ts'), lab('raft', 'reset mode=./b.ts')])('cannot load a protocol file when read as a submission', (text) => {
    expect(() => readLabs(select(folderWith({ 'labs/a.md': text, 'labs/b.ts': register() })))).toThrow(
      'is a protocol file, which cannot be loaded here',
    )
  })
})
