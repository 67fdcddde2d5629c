import { MachineDriver } from '../../drivers/machine/driver.ts'
import type { Lab } from '../../lab/lab.ts'
import type { Run } from '../../lab/run/run.ts'
import { assert } from '../../protocol/assert.ts'
import { type LabRequest, openLabFor } from '../../runner/open-lab.ts'
import type { BenchScope } from './scratch-folder.ts'

/** Opens a lab that closes with the scope, and waits until its cluster is healthy. */
export async function openHealthyLab({ folder, use }: BenchScope, request: LabRequest): Promise<Lab> {
  const lab = use(await openLabFor({ ...request, realTime: true, baseDir: folder }))
  await runOrThrow(lab, 'expect healthy within 60s')
  return lab
}

export async function runOrThrow(lab: Lab, ...commands: readonly string[]): Promise<void> {
  for (const command of commands) {
    const { status, text } = await lab.do(command)
    if (status !== 'ok') throw new Error(`${command}: ${text ?? status}`)
  }
}

export function machineDriverOf({ driver }: Run): MachineDriver {
  assert(driver instanceof MachineDriver, 'the benchmark runs a mode of state machines')
  return driver
}
