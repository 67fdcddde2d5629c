/** Runs a cluster on which `chaos` finds something out before its labs, and tells why such a cluster was of no use. */
import { waitUntilReady } from '../lab/context/cluster-readiness.ts'
import { Lab } from '../lab/lab.ts'
import type { RunOptions } from '../lab/run/run-options.ts'
import { EnvironmentFailure, NodeDidNotStart } from '../util/io/environment-errors.ts'

/** Rejects if the command does not succeed. */
export type Execute = (line: string) => Promise<void>

export interface ClusterProblem {
  /** `refused`: the lab did not take a command of `chaos`. `stalled`: the computer was too busy. Neither says anything about the service. */
  readonly kind: 'refused' | 'stalled' | 'not-serving'
  readonly why: string
}

class CommandRefused extends Error {
  static override readonly name = 'CommandRefused'
}

class MachineStalled extends Error {
  static override readonly name = 'MachineStalled'
}

/** Starts a cluster, and closes it after the work. */
export async function onOwnCluster<Result>(
  options: RunOptions,
  signal: AbortSignal,
  work: (lab: Lab, execute: Execute) => Promise<Result>,
): Promise<Result> {
  signal.throwIfAborted()
  await using lab = await Lab.open({ ...options, realTime: true }, undefined, signal)
  await waitUntilReady(lab, signal)
  return await work(lab, (line) => executeOwnCommand(lab, line, signal))
}

export async function executeOwnCommand(lab: Pick<Lab, 'do'>, line: string, signal: AbortSignal): Promise<void> {
  const { status, code, text } = await lab.do(line, { signal })
  if (status === 'refused') throw new CommandRefused(`the lab refused "${line}", a command of chaos itself: ${text}`)
  if (code === 'stall') throw new MachineStalled(`the computer was too busy for a verdict on "${line}"`)
  if (status !== 'ok') throw new EnvironmentFailure(`"${line}" answered: ${text}`)
}

/** `error` is a rejection of `onOwnCluster`. Throws it again if it is a mistake in the lab's code. */
export function clusterProblem(error: unknown): ClusterProblem {
  if (error instanceof CommandRefused) return { kind: 'refused', why: error.message }
  if (error instanceof MachineStalled) return { kind: 'stalled', why: error.message }
  // The first round meets the same problem, and reports it with its logs and exit code.
  if (error instanceof EnvironmentFailure || error instanceof NodeDidNotStart)
    return { kind: 'not-serving', why: 'the service did not start or serve on a new cluster' }
  throw error
}
