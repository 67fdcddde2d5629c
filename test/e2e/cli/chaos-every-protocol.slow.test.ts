/** Runs `splitbrain chaos` on every protocol of the manual, the examples, the template and the exercises' solutions. */
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { protocolTemplate } from '../../../src/scaffolding/protocol-template.ts'
import { freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'

const LONG = { timeout: 600_000 }
/** These adapters show real bugs of their libraries, which only CI installs. */
const FAILING = ['examples/libraries/liferaft.js', 'examples/libraries/yjs.js']
const HAS_LIBRARIES = existsSync(join(ROOT, 'examples/libraries/node_modules'))

const isProtocol = (source) => /^export default .*\.define\(/m.test(source) && !source.includes('...base')
const read = (file) => readFileSync(join(ROOT, file), 'utf8')
const filesIn = (folder, pattern) =>
  readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter((file) => pattern.test(file) && !file.includes('node_modules'))
    .map((file) => `${folder}/${file}`)

const FILES = [...filesIn('examples', /\.[jt]s$/), ...filesIn('exercises', /solution\.ts$/)].filter((file) =>
  /^export default .*define\(/m.test(read(file)),
)
const OF_MANUAL = filesIn('docs', /\.md$/).flatMap((page) =>
  [...read(page).matchAll(/```[jt]s\n([\s\S]*?)```/g)].flatMap(([, source], at) =>
    isProtocol(source) ? [[`${page}, block ${at + 1}`, source]] : [],
  ),
)
const SOURCES = [...OF_MANUAL, ['the template', protocolTemplate('ts')]]
const IN_CI = ['the template']

async function exitCodes(file, source, flags) {
  const dir = freshFolder()
  cpSync(join(ROOT, 'test/e2e/user-protocol/guide-libraries'), dir, { recursive: true })
  if (source !== null) writeFileSync(join(dir, file), source)
  const mode = ['--mode', source === null ? join(ROOT, file) : `./${file}`]
  const chaos = await runBuilt(['chaos', ...mode, ...flags.split(' ')], '', dir)
  // Some pages begin with a protocol that is wrong on purpose.
  const sim = chaos.code === 1 ? await runBuilt(['sim', ...mode, '--seeds', '1..60'], '', dir) : { code: 0 }
  return { chaos: chaos.code, sim: sim.code, text: chaos.out + chaos.err }
}

test('there are protocols of each kind', () => {
  expect([FILES.length > 20, OF_MANUAL.length > 8]).toEqual([true, true])
})

describe.each([
  ['a round', '--simulated --seed 1 --rounds 1 --length 4s', IN_CI],
  ['the search', '--seed 1 --rounds 0 --patience 4', []],
])('%s', (_, flags, inCi) => {
  const tagsOf = (name) => (inCi.includes(name) ? [] : ['deep'])
  for (const file of FILES)
    test(`takes ${file}`, { ...LONG, tags: tagsOf(file), skip: FAILING.includes(file) && !HAS_LIBRARIES }, async () => {
      const { chaos, text } = await exitCodes(file, null, flags)
      expect(FAILING.includes(file) ? [0, 1] : [0], text).toContain(chaos)
    })

  for (const [name, source] of SOURCES)
    test(`takes ${name}, and fails it only if sim does`, { ...LONG, tags: tagsOf(name) }, async () => {
      const { chaos, sim, text } = await exitCodes('mine.ts', source, flags)
      expect(chaos, text).toBe(sim)
    })
})
