/** Entry point of a node process. Each mode has its own `process-main.ts` that calls it, so that a node loads no other mode. */
import { withClockBugs } from '../../protocol/add-clock-bugs-to-mode.ts'
import { type MachineMode, usesProtocolApi } from '../../protocol/machine-mode.ts'
import type { NodeConfig } from './ipc-messages.ts'
import { NodeProgram, type OpenHostTasks } from './node-program.ts'
import { freezeYoungGeneration } from './young-generation.ts'

export function runNode(mode: MachineMode, openHostTasks?: OpenHostTasks): void {
  const config = readNodeConfig((given) => mode.source !== undefined || given.mode === mode.name)
  if (mode.topology?.semiSpaceMb === undefined) freezeYoungGeneration()
  void new NodeProgram(config, openHostTasks).start(usesProtocolApi(mode) ? mode : withClockBugs(mode))
}

/** Reads a NodeConfig as JSON from the process's only argument, and exits with code 2 if it is invalid. */
export function readNodeConfig(isValid: (config: NodeConfig) => boolean): NodeConfig {
  const config = readConfig(process.argv[2])
  if (config !== null && isValid(config)) return config
  console.error('do not run this program directly: the lab starts it, and passes the configuration of a node as the only argument')
  process.exit(2)
}

function readConfig(argument: string | undefined): NodeConfig | null {
  try {
    const value: unknown = JSON.parse(argument ?? '')
    return typeof value === 'object' && value !== null && 'mode' in value ? (value as NodeConfig) : null
  } catch {
    return null
  }
}
