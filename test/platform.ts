/** What tests do differently on macOS. */
import { readdirSync, readFileSync } from 'node:fs'
import { TestRunner } from 'vitest'
import { run } from './start.ts'

/** Skips the running test on other systems. A helper that needs Linux calls this, so that its tests need not. */
export function skipUnlessLinux(reason: string): void {
  if (process.platform !== 'linux') TestRunner.getCurrentTest()?.context.skip(`needs Linux: ${reason}`)
}

/** Returns the processes with `folder` in their command line, as nodes have through their data directory. */
export function processesOf(folder: string): number[] {
  if (process.platform !== 'linux') {
    const lines = run('/bin/ps', ['-A', '-ww', '-o', 'pid=', '-o', 'command=']).stdout.split('\n')
    return lines.filter((line) => line.includes(folder)).map((line) => Number.parseInt(line, 10))
  }
  return readdirSync('/proc')
    .map(Number)
    .filter((pid) => Number.isInteger(pid) && commandLine(pid).includes(folder))
}

function commandLine(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8')
  } catch {
    return ''
  }
}
