import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'
import { embedScripts } from '../../../src/build/embedded-scripts.mjs'
import { processesOf } from '../../platform.ts'
import { type Started, start } from '../../start.ts'
import { isAlive } from '../is-alive.ts'
import { scratchDir } from '../stub-cluster.ts'

const TOY = fileURLToPath(new URL('../fixtures/toy-node.mjs', import.meta.url))

/** Bundles the lab program into one file and returns its path. */
export async function bundleLab(): Promise<string> {
  const file = join(scratchDir(), 'lab.mjs')
  const entry = fileURLToPath(new URL('../fixtures/lab-program.ts', import.meta.url))
  // Define `require`, as the product's bundles do, because execa's dependencies are CommonJS.
  const banner = { js: "import{createRequire as makeRequire}from'node:module';const require=makeRequire(import.meta.url);" }
  await build({
    entryPoints: [entry],
    outfile: file,
    bundle: true,
    plugins: [embedScripts],
    platform: 'node',
    format: 'esm',
    banner,
    logLevel: 'error',
  })
  return file
}

export interface Pids {
  readonly nodes: readonly number[]
  readonly watchdog: number
}

export interface LabProcess {
  readonly process: Started
  readonly runDir: string
  /** Resolves with the pids once one node is asleep, one busy and one live. Rejects if the lab exits first. */
  readonly ready: Promise<Pids>
}

export function startLab(program: string): LabProcess {
  const runDir = scratchDir()
  const lab = start(process.execPath, [program, runDir, TOY], { stdio: ['ignore', 'pipe', 'inherit'] })
  const ready = new Promise<Pids>((resolve, reject) => {
    createInterface({ input: lab.stdout }).once('line', (line) => resolve(JSON.parse(line) as Pids))
    lab.once('exit', () => reject(new Error('the lab ended before it was ready')))
  })
  ready.catch(() => {})
  return { process: lab, runDir, ready }
}

/** Returns the lab's surviving nodes: other live processes with the run folder in their command line. */
export function leftBehind({ runDir, process: lab }: LabProcess): number[] {
  return processesOf(runDir).filter((pid) => pid !== lab.pid && isAlive(pid))
}
