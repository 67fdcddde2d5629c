/** How a node process begins. Each mode has a program of its own (`programs/`), so that a server compiles no other mode. */
import { withClockBugs } from '../modes/clock-bugs.ts'
import type { Mode } from '../modes/mode.ts'
import type { NodeConfig } from './ipc.ts'
import { NodeProgram } from './program.ts'

/** The one argument of the process is a NodeConfig as JSON. Exits with 2 when it is not. */
export function runNode(mode: Mode): void {
  const config = readConfig(process.argv[2])
  if (config?.mode !== mode.name) {
    console.error('a node process is started by the lab, with its configuration as its one argument')
    process.exit(2)
  }
  void new NodeProgram(config).start(withClockBugs(mode))
}

function readConfig(argument: string | undefined): NodeConfig | null {
  try {
    const value: unknown = JSON.parse(argument ?? '')
    return typeof value === 'object' && value !== null && 'mode' in value ? (value as NodeConfig) : null
  } catch {
    return null
  }
}
