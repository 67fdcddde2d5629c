/** Tests the verdicts and marks that the built command gives Maelstrom nodes when no option asks for strictness. */
import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'vitest'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'

const FIXTURES = join(ROOT, 'test/fixtures/maelstrom-nodes')
const testNode = (node: string, options: string) => runBuilt(['maelstrom', 'test', '--bin', join(FIXTURES, node), ...options.split(' ')])

describe.concurrent('by default', () => {
  test('a node that stores nothing gets no points', { tags: 'deep' }, async ({ expect }) => {
    const dir = freshFolder()
    cpSync(FIXTURES, join(dir, 'class/eve'), { recursive: true })
    writeFileSync(join(dir, 'class/eve/node.yaml'), 'run: node trivial.mjs everything broadcast')
    writeFileSync(join(dir, 'key.yaml'), 'challenges:\n  3b: { points: 2, time-limit: 5 }')
    const { out } = await runBuilt(['mark', 'class', '--key', 'key.yaml', '--csv', '-'], '', dir)
    expect(out).toMatch(/^eve,3b [^,]*,0,2,/m)
  })

  test('a node whose reads return null fails, although Maelstrom passes it', async ({ expect }) => {
    const { code, out, dir } = await testNode('forgetful-kv.mjs', '-w lin-kv --node-count 1 --time-limit 1 --rate 30 --seed 1')
    expect(code).toBe(1)
    expect(out).not.toContain('Everything looks good!')
    expect(await runBuilt(['maelstrom', 'analyze', '--no-strict'], '', dir)).toMatchObject({ code: 0 })
  })

  test('a correct node passes a run whose random requests miss most nodes and operations', async ({ expect }) => {
    const { code, out } = await testNode(
      'lin-kv.mjs',
      '-w lin-kv --node-count 3 --concurrency 1 --time-limit 1 --rate 0.1 --nemesis partition',
    )
    expect(code, out).toBe(0)
  })

  test.for([
    ['', [], 1],
    ['', ['--no-strict'], 0],
    ['strict: false', [], 0],
    ['strict: false', ['--strict'], 1],
  ] as const)('a lab with "%s" and %j, whose read returns null, exits with %i', async ([field, flags, code], { expect }) => {
    const dir = freshFolder()
    const header = `mode: maelstrom\nnodes: 1\nbin: ${join(FIXTURES, 'trivial.mjs')}\nargs: empty lin-kv\n${field}`
    writeFileSync(join(dir, 'lab.md'), `---\n${header}\n---\n\`\`\`lab\n> write 0 3\n> read 0\n\`\`\`\n`)
    expect(await runBuilt(['run', 'lab.md', ...flags], '', dir)).toMatchObject({ code })
  })
})
