/** Writes an autograder, unpacks it into Gradescope's folder layout, and runs it under that platform's default limits. */

import { mkdirSync, mkdtempSync, readFileSync, rmdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { execa } from 'execa'
import { afterAll, expect } from 'vitest'
import { eventually } from '../../wait.ts'

const GRADESCOPE_TIME_LIMIT_MS = 600_000
/** Half a core and 768 MB, as the settings of version 1 of control groups. */
const LIMITS = { cpu: ['cpu.cfs_quota_us', '50000'], memory: ['memory.limit_in_bytes', '768M'] } as const

const groups: string[] = []

/** Call it once in a test file that grades. */
export function removeControlGroupsAfterAll(): void {
  afterAll(() => eventually(() => expect(groups.filter((group) => !tryToRemove(group))).toEqual([])))
}

function tryToRemove(group: string): boolean {
  try {
    rmdirSync(group)
    return true
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT'
  }
}

/** Returns a command prefix that applies the limits, in control groups below those of this process. Creating them needs root. */
function platformLimits(): string[] {
  try {
    const membership = readFileSync('/proc/self/cgroup', 'utf8')
    const steps = Object.entries(LIMITS).map(([controller, [setting, value]]) => {
      const own = new RegExp(`^\\d+:${controller}(?:,\\w+)?:(.*)$`, 'm').exec(membership)?.[1]
      if (own === undefined) throw new Error('no control groups of version 1')
      const group = mkdtempSync(join('/sys/fs/cgroup', controller, own, 'splitbrain-test-'))
      groups.push(group)
      writeFileSync(join(group, setting), value)
      return `echo $$ >${group}/cgroup.procs`
    })
    return ['sh', '-ec', `${steps.join('; ')}; exec "$0"`]
  } catch (error) {
    console.warn(`the autograder runs without the limits of half a core and 768 MB: ${(error as Error).message}`)
    return []
  }
}

interface GradescopeTest {
  readonly name: string
  readonly score: number
  readonly max_score?: number
  readonly output: string
  readonly visibility: string
}

export const cli = (cwd: string, line: string) =>
  execa(process.execPath, [resolve('bin/splitbrain.js'), ...line.split(' ')], { cwd, reject: false })
export const readJson = (...path: string[]) => JSON.parse(readFileSync(join(...path), 'utf8'))
export const scores = (tests: readonly GradescopeTest[]): string[] =>
  tests.filter(({ max_score }) => max_score !== undefined).map(({ name, score, max_score }) => `${name}: ${score}/${max_score}`)

/** Writes the autograder of `key`, and unpacks it with `root` as /autograder. */
export async function unpack(root: string, key: string, name = key): Promise<void> {
  expect(await cli(root, `new --autograder ${key}`)).toMatchObject({ exitCode: 0 })
  await execa('unzip', ['-q', `${name}-autograder/gradescope.zip`, '-d', 'source'], { cwd: root })
}

export function upload(root: string, files: Record<string, string>): void {
  rmSync(join(root, 'submission'), { recursive: true, force: true })
  mkdirSync(join(root, 'submission'))
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, 'submission', name)), { recursive: true })
    writeFileSync(join(root, 'submission', name), text)
  }
}

export async function grade(
  root: string,
  files: Record<string, string>,
): Promise<{ tests: GradescopeTest[]; output: string; seen: string }> {
  upload(root, files)
  const [program = '', ...args] = [...platformLimits(), join(root, 'source/run_autograder')]
  const { stdout } = await execa(program, args, { env: { AUTOGRADER_ROOT: root }, timeout: GRADESCOPE_TIME_LIMIT_MS })
  const { tests, output } = readJson(root, 'results/results.json')
  const seen = JSON.stringify([stdout, output, tests.filter(({ visibility }: GradescopeTest) => visibility !== 'hidden')])
  expect(seen).not.toContain(root)
  return { tests, output, seen }
}
