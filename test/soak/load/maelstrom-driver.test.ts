/** Runs Maelstrom nodes that misbehave in the ways that real ones do, and checks what the driver makes of each. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it, onTestFinished } from 'vitest'
import { type BareCluster, benchMaelstrom, openBareCluster } from '../../../src/bench/maelstrom/router-speed.ts'
import { resolveProgram } from '../../../src/drivers/maelstrom/node-program.ts'
import { maxLogBytes } from '../../../src/drivers/maelstrom/node-streams.ts'
import type { OperationResult } from '../../../src/protocol/machine.ts'
import type { Settings } from '../../../src/protocol/mode.ts'
import { type Json, parseExact } from '../../../src/util/exact-json.ts'
import { processStat } from '../../../src/util/io/procfs.ts'

const folder = mkdtempSync(join(tmpdir(), 'splitbrain-maelstrom-driver-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))
const WAIT = { timeout: 20_000 }
let fileCount = 0

function writeProgram(text: string, { mode = 0o755, suffix = '' } = {}): string {
  const file = join(folder, `program-${fileCount++}${suffix}`)
  writeFileSync(file, text, { mode })
  return file
}

/** Returns a shell node that answers `init`, `topology` and `echo`, and runs `afterInit` in between. It opens its streams by name. */
function shellNode(afterInit = ''): string {
  return writeProgram(`#!/bin/sh
while read -r line; do
  printf '%.200s\\n' "$line" > /dev/stderr
  printf '%s\\n' "$line" | sed -E 's/"src":("[^"]*"),"dest":("[^"]*")/"src":\\2,"dest":\\1/; s/"type":"([a-z]*)"/"type":"\\1_ok"/; s/"msg_id"/"in_reply_to"/' > /dev/stdout
  case "$line" in *'"init"'*) me=$(basename "$SPLITBRAIN_DATA_DIR"); ${afterInit || ':'};; esac
done < /dev/stdin
`)
}

async function open(bin: string, nodes = 1, settings: Settings = {}): Promise<BareCluster & { readonly runDir: string }> {
  const runDir = mkdtempSync(join(folder, 'run-'))
  const opened = await openBareCluster(runDir, nodes, { workload: 'echo', bin, ...settings })
  onTestFinished(opened.close)
  return { ...opened, runDir }
}

async function connect({ driver }: BareCluster) {
  let settle: (result: OperationResult) => void = () => {}
  const connection = await driver.connect({
    id: 'c0',
    nodes: driver.nodes,
    settings: {},
    onResult: (result) => settle(result),
    onFailure: () => {},
  })
  return (via: string, data: Json = 'hello', timeoutMs = 20_000): Promise<OperationResult> =>
    new Promise((resolve) => {
      settle = resolve
      connection.invoke({ id: 1, f: 'echo', key: '', value: null, data, via, timeoutUs: timeoutMs * 1000 })
    })
}

const problemTexts = ({ driver }: BareCluster): string => driver.problems.reported.map(({ text }) => text).join('\n')
const logOf = (runDir: string, id: string): string => readFileSync(join(runDir, 'nodes', `${id}.log`), 'utf8')

describe('a program that cannot be run', () => {
  mkdirSync(join(folder, 'project'))
  it.each([
    ['is missing', join(folder, 'nothing'), 'there is no file'],
    ['is only in PATH', 'sh', 'does not search PATH'],
    ['is a command with arguments', 'sh nodes/echo.sh', 'one file, not a command'],
    ['needs chmod and has a space in its name', writeProgram('#!/bin/sh\n', { mode: 0o644, suffix: ' 2' }), "chmod +x '"],
    ['is a folder', join(folder, 'project'), 'it is a folder'],
    ['is not executable', writeProgram('#!/bin/sh\n', { mode: 0o644 }), 'chmod +x'],
    ['names a missing interpreter', writeProgram('#!/no/ruby\n'), 'interpreter /no/ruby'],
    ['names a missing interpreter through env', writeProgram('#!/usr/bin/env no-python\n'), 'no-python, which is not in PATH'],
    ['has Windows line endings', writeProgram('#!/usr/bin/env sh\r\n'), 'carriage return'],
    ['names no interpreter', writeProgram('print(1)\n', { suffix: '.py' }), '#!/usr/bin/env python3'],
  ])('is refused with the reason if it %s', (_, bin, reason) => expect(() => resolveProgram(bin, [])).toThrow(reason))
})

describe('a node that does not start', () => {
  it.each([
    ['writes nothing', 'exec sleep 60', /did not answer init.*Flush the output/s],
    ['omits the newline', `printf '{"src":"n0"'; exec sleep 60`, /unfinished line: \{"src":"n0"/],
    ['exits', 'seq 40; seq 101 140 >&2; exit 3', /exit code 3.*output:\n {2}9\n.* 40\n.*error:\n {2}109\n.* 140$/s],
    ['exits as the Go library does', 'echo "bufio.Scanner: token too long" >&2; exit 1', /over 64 KiB/],
  ])('gets an explanation if it %s', async (_, script, explanation) => {
    const timeout = script.includes('sleep') ? '700ms' : '20s'
    await expect(open(writeProgram(`#!/bin/sh\n${script}\n`), 1, { 'init-timeout': timeout })).rejects.toThrow(explanation)
  })

  it('gets a hint if an argument is a relative path', async () => {
    await expect(open('/bin/sh', 1, { args: 'bin/splitbrain.js' })).rejects.toThrow(
      `Write ${join(process.cwd(), 'bin/splitbrain.js')} instead`,
    )
  })
})

describe('a running node', () => {
  it('is read on after bad lines, and exchanges long lines and exact numbers', async () => {
    const opened = await open(shellNode(`echo hello; echo; echo '{"src":"n0","dest":"n7","body":{}}'`))
    const echo = await connect(opened)
    for (const data of ['é€😀'.repeat(20_000), parseExact('[9007199254740993,1.0]')]) {
      expect(await echo('n0', data)).toMatchObject({ outcome: 'ok', data: { echo: data } })
    }
    expect(problemTexts(opened)).toMatch(/n0 .*not JSON.*The line: hello\n.*it is empty\n.*dest "n7"/)
    expect(opened.driver.network.counts().clients.msgCount).toBe(6)
  })

  it('gets init and topology again after a restart, keeps its data folder, and leaves no child or pipe behind', async () => {
    const bin = shellNode('sleep 600 & echo $! >> "$SPLITBRAIN_DATA_DIR/children"')
    const { cluster, runDir, close } = await open(bin, 1, { workload: 'broadcast', 'node-names': 'alpha' })
    await cluster.restart(['n0'])
    await cluster.sleep(['n0'])
    await close()
    expect(
      logOf(runDir, 'n0')
        .match(/"dest":"alpha","body":\{"type":"\w+/g)
        ?.map((text) => text.split('"').at(-1)),
    ).toEqual(['init', 'topology', 'init', 'topology'])
    const children = readFileSync(join(runDir, 'data/n0/children'), 'utf8').trim().split('\n').map(Number)
    await expect.poll(() => children.map((pid) => processStat(pid)?.state ?? 'Z'), WAIT).toEqual(['Z', 'Z'])
    expect(readdirSync(runDir).filter((name) => name.startsWith('pipes'))).toEqual([])
  })

  it('may answer late: the reply is dropped quietly, and the client goes on under a new name', async () => {
    const opened = await open(shellNode())
    const echo = await connect(opened)
    await opened.cluster.sleep(['n0'])
    expect(await echo('n0', 'late', 20)).toMatchObject({ outcome: 'info', code: 'net-timeout' })
    await opened.cluster.wake(['n0'])
    expect(await echo('n0', 'next')).toMatchObject({ outcome: 'ok', data: { echo: 'next' } })
    await opened.close()
    expect(logOf(opened.runDir, 'n0')).toMatch(
      /"src":"c0".*"late","type":"echo","msg_id":1\}.*\n.*"src":"c101".*"next","type":"echo","msg_id":1\}/,
    )
    expect(problemTexts(opened)).toBe('')
  })

  it('is served while other nodes flood their streams, write an endless line, or never read', async () => {
    const message = `{"src":"n1","dest":"n2","body":{"pad":"${'x'.repeat(20_000)}"}}`
    const floods = `n1) exec yes '${message}';; n2) exec sleep 600;; n3) exec cat /dev/zero;; n4) exec yes log >&2;; n5) exec yes '{'`
    const opened = await open(shellNode(`case $me in ${floods};; esac`), 6)
    const echo = await connect(opened)
    const kinds = (): string[] =>
      opened.driver.problems
        .counts()
        .map(({ kind, node }) => `${node} ${kind}`)
        .sort()
    await expect.poll(kinds, WAIT).toEqual(['n2 overflow', 'n3 long-line', 'n4 log-full', 'n5 bad-line'])
    for (let i = 0; i < 5; i++) expect(await echo('n0', i, 5_000)).toMatchObject({ outcome: 'ok' })
    await opened.close()
    expect(opened.driver.problems.reported).toHaveLength(6)
    expect(statSync(join(opened.runDir, 'nodes/n4.log')).size).toBeLessThan(maxLogBytes(6) + 256 * 1024)
  }, 60_000)
})

it('bench maelstrom measures throughput and added delay', async () => {
  const lines: string[] = []
  await benchMaelstrom((line) => lines.push(line), { rounds: 1, sliceMs: 40, delayNodes: 2, delayRunMs: 900 })
  expect(lines.join('\n')).toMatch(/copies lines: \d+\.\d\d .*[1-9]\d* against [1-9].*p99 \d+\.\d ms/s)
}, 60_000)
