/** Runs a protocol file with a picture through the built command. */

import { readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { expect, it } from 'vitest'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'

const CHAIN = readFileSync(join(ROOT, 'examples/chain.ts'), 'utf8')
const PICTURE = /^ {2}picture: .*?^ {2}\}\),\n/ms
const STEPS = '> put a 1\n> cut n2 | n3\n> put b 2 timeout=2s\nunknown *\n> heal\n> wait 2s\n> get b\n2'

async function run(source: string, ...flags: string[]) {
  const dir = freshFolder()
  writeFileSync(join(dir, 'chain.ts'), source)
  writeFileSync(join(dir, 'lab.md'), `---\nmode: ./chain.ts\nnodes: 3\nseed: 1\n---\n\`\`\`lab\n${STEPS}\n\`\`\`\n`)
  const { code, out } = await runBuilt(['run', 'lab.md', '--json', '-', ...flags], '', dir)
  const [{ folder, checks }] = JSON.parse(out).suites
  const lines = readFileSync(resolve(dir, folder, 'events.jsonl'), 'utf8').trim()
  const pictures = lines.split('\n').flatMap((line) => JSON.parse(line).picture ?? [])
  return { result: { code, verdicts: checks.map(({ name, verdict }) => [name, verdict]) }, pictures }
}

it("records the guide's picture, with what each node holds", async () => {
  expect(readFileSync(join(ROOT, 'docs/guides/protocol-screen.md'), 'utf8')).toContain(PICTURE.exec(CHAIN)[0].replace(/^ {2}/gm, ''))
  const held = (await run(CHAIN, '--simulated')).pictures.map(({ nodes }) => [nodes.n2.holds, nodes.n3.holds])
  const [a, b] = [{ text: 'a=1' }, { text: 'b=2' }]
  expect(held).toContainEqual([[a, { ...b, tentative: true }], [a]])
  expect(held.at(-1)).toEqual([
    [a, b],
    [a, b],
  ])
})

it.each([
  ['throws', "throw new Error('wrong')"],

  ['returns nothing', ''],
  ['never returns', 'for (;;) {}'],
  ['returns a promise that rejects', "return Promise.reject(new Error('late'))"],
  ['changes the state', 'world.all(node)[2].disk.applied = 99; world.nodes.length = 0; return 1'],
])('gives the same verdicts with a picture that %s', { tags: 'deep', timeout: 120_000 }, async (_, body) => {
  const without = await run(CHAIN.replace(PICTURE, ''), '--simulated')
  const { result, pictures } = await run(CHAIN.replace(PICTURE, `picture(world) { ${body} },`), '--simulated')
  expect(result).toEqual({ ...without.result, code: 0 })
  expect(pictures.at(-1)).toEqual({ mistake: expect.stringMatching(body.startsWith('throw') ? /chain\.ts:\d+/ : /./) })
})
