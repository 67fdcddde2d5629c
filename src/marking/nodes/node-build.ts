/** Runs the build command of a submission in its copy. */
import { lastLinesOf } from '../../drivers/servers/process/program-runner.ts'
import { describeExit } from '../../util/io/exit-status.ts'
import { machineFaultIn } from './machine-faults.ts'
import type { Outcome } from './run-judgement.ts'
import { MAX_PROCESSES } from './usage-meter.ts'
import { MAX_OUTPUT_MB, type Workspace } from './workspace.ts'

const BUILD_MEMORY_MB = 4096
/** A build that waits for a CPU may take this many times its limit, before it is given up without a mark. */
const MAX_SLOWDOWN = 5

export async function buildNode(
  workspace: Workspace,
  folder: string,
  command: string,
  limitMs: number,
  signal: AbortSignal,
): Promise<Outcome> {
  const limits = { memoryMb: BUILD_MEMORY_MB, ownTimeMs: limitMs, wallTimeMs: limitMs * MAX_SLOWDOWN }
  const exit = await workspace.run({ argv: ['/bin/sh', '-ec', command], cwd: folder, isLab: false, ...limits }, signal)
  const lines = lastLinesOf(exit.output)
  if (exit.exceeded === 'wall time') return { result: 'disturbed', why: 'the build waited too long for a CPU' }
  if (exit.exceeded !== null) {
    const excess = {
      memory: `used more than ${BUILD_MEMORY_MB} MB of memory`,
      processes: `started more than ${MAX_PROCESSES} processes`,
      output: `printed more than ${MAX_OUTPUT_MB} MB`,
      'own time': `did not finish within ${limitMs / 1000} s`,
    }[exit.exceeded]
    return { result: 'failed', why: `the build ${excess}`, lines }
  }
  if (exit.code === 0) return { result: 'passed' }
  const why = `the build ended with ${describeExit(exit)}`
  return machineFaultIn(exit, folder, 'build') ?? { result: 'failed', why, lines }
}
