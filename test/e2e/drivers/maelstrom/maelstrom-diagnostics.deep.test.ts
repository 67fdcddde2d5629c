/** Tests what the built `splitbrain maelstrom test` says about a node's mistakes, and about its own lag. */

import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { getPriority } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { describe, test } from 'vitest'
import { start } from '../../../start.ts'
import { COMMAND, freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'

/** Writes a node with the fixtures' library. `setUp` is the source that registers its handlers. */
function writeNode(setUp: string): string {
  const dir = freshFolder()
  const imports = `import { getPriority } from 'node:os'\nimport { RpcError, runIfMain } from '${ROOT}test/fixtures/maelstrom-nodes/node.mjs'`
  writeFileSync(join(dir, 'node.mjs'), `#!/usr/bin/env node\n${imports}\nrunIfMain(import.meta.url, (node) => { ${setUp} })`, {
    mode: 0o755,
  })
  return dir
}

const argsOf = (options: string): string[] => `maelstrom test --bin node.mjs --node-count 1 --time-limit 1 ${options}`.split(' ')
const read = (dir: string, file: string): string => readFileSync(join(dir, 'store/latest', file), 'utf8')

describe.concurrent('maelstrom test', () => {
  test('blames itself for a stall, judges no figures, and leaves the priority of the nodes alone', async ({ expect }) => {
    const dir = writeNode(`
      const messages = []
      node.on('topology', () => ({}))
      node.on('broadcast', ({ message }) => (messages.push(message), {}))
      node.on('read', () => (console.error(getPriority()), { messages }))`)
    const child = start(process.execPath, [COMMAND, ...argsOf('--challenge 3d --time-limit 4')], {
      cwd: dir,
    })
    let out = ''
    child.stdout.on('data', (chunk: Buffer) => {
      out += chunk
    })
    const ended = new Promise((resolve) => child.on('close', resolve))
    // A stall before the first request would harm no figure.
    const logs = () => globSync(join(dir, 'store/broadcast/*/node-logs/n0.log')).map((file) => readFileSync(file, 'utf8'))
    await expect.poll(() => logs().join('')).not.toBe('')
    child.kill('SIGSTOP')
    await pause(1_000)
    child.kill('SIGCONT')
    const code = await ended
    expect(code, out).toBe(2)
    expect(out).toMatch(/warning: the lab itself lagged .*challenge: unknown: message counts and latencies are not compared/s)
    expect(new Set(read(dir, 'node-logs/n0.log').trim().split('\n'))).toEqual(new Set([String(getPriority())]))
  })

  test('shows the error of a node that leaves a request unanswered, although its log goes on', async ({ expect }) => {
    const dir = writeNode(`node.on('echo', () => console.error('TypeError: <b> is no key\\n  at handle' + '\\nchatter'.repeat(50)))`)
    const { code, out } = await runBuilt(argsOf('-w echo'), '', dir)
    expect(code).toBe(1)
    expect(out).toMatch(/node-logs\/n0\.log\):\n {2}‹ TypeError: <b> is no key\n {2}‹ {3}at handle/)
    expect(read(dir, 'report.html')).not.toContain('is no key')
    await runBuilt(['report', 'store/latest', '--with-logs', '--out', 'logs.html'], '', dir)
    expect(readFileSync(join(dir, 'logs.html'), 'utf8')).toMatch(/TypeError: &lt;b&gt; is no key/)
  })

  test("keeps an error's text in the history, and a body as text in the report's diagram", async ({ expect }) => {
    const dir = writeNode(`
      let id = 0
      node.on('generate', () => { if (id++ === 0) throw new RpcError(11, 'not <yet>'); return { id } })`)
    expect(await runBuilt(argsOf('-w unique-ids --rate 50'), '', dir)).toMatchObject({ code: 0 })
    expect(read(dir, 'history.edn')).toContain(':error [:temporarily-unavailable "not <yet>"]')
    expect(read(dir, 'report.html')).toMatch(/id="moments".*error \{[^<]*not &lt;yet&gt;/s)
  })

  test('fails a log line on standard output, which is a note under --no-strict', async ({ expect }) => {
    const dir = writeNode(`console.log('starting'); node.on('echo', ({ echo }) => ({ echo }))`)
    expect(await runBuilt(argsOf('-w echo'), '', dir)).toMatchObject({ code: 1, out: expect.stringContaining('invalid: n0 wrote 1 line') })
    const lenient = await runBuilt(['maelstrom', 'analyze', '--no-strict'], '', dir)
    expect(lenient).toMatchObject({ code: 0, out: expect.stringMatching(/note: .*stops reading/) })
  })

  test('stops at a reply to topology with an extra key', async ({ expect }) => {
    const dir = writeNode(`node.on('topology', ({ topology }) => ({ topology }))`)
    const ran = await runBuilt(argsOf('-w broadcast'), '', dir)
    expect(ran).toMatchObject({ code: 255, err: expect.stringContaining('reply to topology has the extra key "topology"') })
  })
})
