/** Runs the built `splitbrain maelstrom test` on real nodes, each test in an empty folder. */

import { spawn } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { ROOT } from '../../built-cli-runner.ts'
import { leftAfter, mark } from '../../process-finder.ts'

const node = (name: string): string => join(ROOT, 'test/fixtures/maelstrom-nodes', `${name}.mjs`)

function openFolder() {
  const cwd = mkdtempSync(join(tmpdir(), 'splitbrain-maelstrom-'))
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }))
  const { env, living } = mark()
  /** Runs a command line. If `interruptAt` appears in its output, it gets SIGINT. */
  const run = (line: string, interruptAt?: string): Promise<{ code: number | null; output: string }> => {
    const child = spawn(process.execPath, [join(ROOT, 'bin/splitbrain.js'), ...line.split(' ')], { cwd, env })
    let output = ''
    const collect = (chunk: Buffer): void => {
      output += chunk
      if (interruptAt !== undefined && !child.killed && output.includes(interruptAt)) child.kill('SIGINT')
    }
    child.stdout.on('data', collect)
    child.stderr.on('data', collect)
    return new Promise((resolve) => child.on('close', (code) => resolve({ code, output })))
  }
  const read = (file: string): string => readFileSync(join(cwd, 'store/latest', file), 'utf8')
  return { cwd, run, read, leftProcesses: () => leftAfter(() => [...living().values()], 2_000) }
}

test('a valid run leaves only store/, which analyze, report and check can read', async () => {
  const { cwd, run, read } = openFolder()
  const { code, output } = await run(`maelstrom test -w lin-kv --bin ${node('lin-kv')} --nodes a,b --time-limit 2 --rate 200 --latency 1`)
  expect(output).toMatch(/\nEverything looks good!\n$/)
  expect(code).toBe(0)
  expect(readdirSync(cwd)).toEqual(['store'])
  expect(readdirSync(join(cwd, 'store/lin-kv/latest/node-logs'))).toEqual(['a.log', 'b.log'])
  expect(read('jepsen.log')).toMatch(/used by Splitbrain itself: \d+ ms/)
  expect(read('report.html')).toContain('lin-kv')
  const results = read('results.edn')
  expect(await run('maelstrom analyze')).toMatchObject({ code: 0 })
  expect(read('results.edn')).toBe(results)
  for (const line of ['report store/latest', 'check store/current/history.edn --model register'])
    expect(await run(line)).toMatchObject({ code: 0 })
})

test('the kill nemesis exposes a counter in memory, and the violation is shown with its messages', async () => {
  const { run, read } = openFolder()
  // With this seed the node runs twice, for almost two seconds each time. A request to a dead node blocks its worker, so there are many.
  const faults = '--nemesis kill --nemesis-interval 1 --seed 2591'
  const { code, output } = await run(
    `maelstrom test -w unique-ids --bin ${node('unique-ids')} --node-count 1 --concurrency 200 --time-limit 4 --rate 40 ${faults} counter-in-memory`,
  )
  expect(output).toMatch(/unique-ids: invalid: .*The related messages:.*generate_ok.*\nAnalysis invalid!\n$/s)
  expect(code).toBe(1)
  expect(read('history.txt')).toContain(':nemesis\t:info\t:kill')
})

test('ctrl-c leaves no process and keeps the history', async () => {
  const { run, read, leftProcesses } = openFolder()
  const { code } = await run(`maelstrom test -w echo --bin ${node('echo')} --node-count 2 --rate 50 --log-net-recv`, 'echo_ok')
  expect(code).toBe(130)
  expect(await leftProcesses()).toEqual([])
  expect(read('history.edn')).toContain(':type :ok')
  expect(read('results.edn')).toMatch(/:valid\? :unknown}\n$/)
})

test('a node that exits gives 255, and a bad option 254', async () => {
  const { cwd, run } = openFolder()
  const reply = '{"src":"n0","dest":"%s","body":{"type":"init_ok","in_reply_to":1}}\\n'
  const script = `#!/bin/sh\nread init\nprintf '${reply}' $(echo "$init" | sed 's/.*"src":"\\([^"]*\\)".*/\\1/')\nread first\necho last words >&2\n`
  writeFileSync(join(cwd, 'exits.sh'), script, { mode: 0o755 })
  expect(await run('maelstrom test -w echo --bin exits.sh --node-count 1')).toEqual({
    code: 255,
    output: expect.stringMatching(/running for 60 s.*n0 exited.*last words/s),
  })
  expect(await run('maelstrom test -w echo')).toEqual({ code: 254, output: expect.stringContaining('--bin FILE is missing') })
})
