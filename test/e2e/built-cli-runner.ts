/** Runs the built command as a user would, in a folder of its own. */
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect } from 'vitest'
import { start } from '../start.ts'

export const ROOT = fileURLToPath(new URL('../..', import.meta.url))
export const COMMAND = join(ROOT, 'bin', 'splitbrain.js')

export interface Ran {
  readonly code: number | null
  readonly out: string
  readonly err: string
  /** The command's working directory. */
  readonly dir: string
}

export function freshFolder(): string {
  return mkdtempSync(join(tmpdir(), 'splitbrain-e2e-'))
}

export function runBuilt(args: readonly string[], input = '', dir = freshFolder(), env: NodeJS.ProcessEnv = process.env): Promise<Ran> {
  return new Promise((resolve, reject) => {
    const child = start(process.execPath, [COMMAND, ...args], { cwd: dir, env })
    let out = ''
    let err = ''
    child.stdout.on('data', (chunk: Buffer) => {
      out += chunk.toString()
    })
    child.stderr.on('data', (chunk: Buffer) => {
      err += chunk.toString()
    })
    child.on('error', reject)
    child.on('close', (code) => resolve({ code, out, err, dir }))
    child.stdin.end(input)
  })
}

/** Matches the result of a refused command. A removed flag also gives exit code 2, so the message must name the cause. */
export function refusal(cause: string) {
  return { code: 2, err: expect.stringContaining(cause) }
}

/** Returns the answer lines of the output, without event lines and blank lines. */
export function answers(out: string): string[] {
  return out.split('\n').filter((line) => line !== '' && !line.startsWith('#'))
}
