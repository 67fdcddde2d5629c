/** Starts the built lab as users do and kills it at arbitrary moments. None of its processes may remain after two seconds. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { describe, expect, onTestFinished, test } from 'vitest'
import { seededRandom } from '../../../src/protocol/random.ts'
import { COMMAND, ROOT } from '../../e2e/built-cli-runner.ts'
import { leftAfter, type Mark, mark } from '../../e2e/process-finder.ts'
import { spawnOnTerminal } from '../../e2e/pseudo-terminal.ts'
import { start } from '../../start.ts'
import { until } from '../../wait.ts'

const ROUNDS = 20
const GONE_MS = 2_000
/** Commands that suspend one node and keep the others busy. */
const ORDERS = ['sleep n2', 'load start clients=4 rate=max']
const AT_WORK = 'undo: load stop'

interface Started {
  /** Returns the pid of the lab itself, which may be a descendant of the spawned process. Null while no lab process exists. */
  pid(): number | null
  output(): string
  end(): void
}

type Start = (dir: string, mark: Mark) => Started

function scratch(): string {
  const dir = mkdtempSync(join(tmpdir(), 'splitbrain-orphans-'))
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }))
  return dir
}

function piped(program: string, args: readonly string[], cwd: string, { env }: Mark): Omit<Started, 'pid'> & { readonly child: number } {
  const child = start(program, args, { cwd, env })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (output += chunk.toString()))
  child.stdin.on('error', () => {})
  child.stdin.write(`${ORDERS.join('\n')}\n`)
  return { child: child.pid ?? 0, output: () => output, end: () => void child.kill('SIGKILL') }
}

const lineMode: Start = (dir, mark) => {
  const { child, ...rest } = piped(process.execPath, [COMMAND], dir, mark)
  return { ...rest, pid: () => child }
}

/** Starts the lab with `npm start`, so that it runs below npm and a shell. */
const npmStart: Start = (dir, mark) => {
  for (const name of ['bin', 'dist', 'package.json']) cpSync(join(ROOT, name), join(dir, name), { recursive: true })
  const { child: _npm, ...rest } = piped('npm', ['start'], dir, mark)
  const pid = (): number | null => [...mark.living()].find(([, line]) => /^\S*node bin\/splitbrain\.js/.test(line))?.[0] ?? null
  return { ...rest, pid }
}

const terminal: Start = (dir, mark) => {
  const child = spawnOnTerminal(process.execPath, [COMMAND], { cwd: dir, cols: 100, rows: 30, env: mark.env })
  let output = ''
  child.onData((data) => (output += data))
  child.write(`${ORDERS.join('\r')}\r`)
  return { pid: () => child.pid, output: () => output, end: () => child.kill('SIGKILL') }
}

/** Lists the lab's surviving processes. npm and its shell are excluded: they are the lab's parents and exit at their own pace. */
function left(mark: Mark): string[] {
  return [...mark.living()].filter(([, line]) => !/^npm |npm-cli\.js|^sh -c node bin/.test(line)).map(([pid, line]) => `${pid} ${line}`)
}

describe.runIf(process.platform === 'linux')(`${ROUNDS} labs killed at any moment leave nothing within two seconds`, () => {
  test.each([
    ['in a pipe', lineMode],
    ['under npm start', npmStart],
    ['on a terminal', terminal],
  ])('%s', async (name, start) => {
    const random = seededRandom(`orphans ${name}`)
    let early = 0
    let slowestMs = 0
    for (let round = 0; round < ROUNDS; round++) {
      const marked = mark()
      const lab = start(scratch(), marked)
      if (round % 2 === 0) await until('it works', () => lab.output().includes(AT_WORK))
      else await until('it runs', () => lab.pid() !== null)
      await pause(random.between(0, 600))
      if (!lab.output().includes(AT_WORK)) early++
      const pid = lab.pid()
      if (pid === null) throw new Error(`the lab ended by itself: ${lab.output()}`)
      process.kill(pid, 'SIGKILL')
      const killedMs = performance.now()
      expect(await leftAfter(() => left(marked), GONE_MS), `round ${round}`).toEqual([])
      slowestMs = Math.max(slowestMs, performance.now() - killedMs)
      lab.end()
    }
    console.log(`${name}: ${early} of ${ROUNDS} killed while they started; all gone after ${slowestMs.toFixed(0)} ms at most`)
    expect(early).toBeGreaterThan(2)
    expect(early).toBeLessThan(ROUNDS)
  })
})
