import type { NodeConfig } from '../../../src/runtime/process/ipc-messages.ts'
import { NodeProgram } from '../../../src/runtime/process/node-program.ts'
import { monitored } from './mode.ts'

await new NodeProgram(JSON.parse(process.argv[2] ?? '') as NodeConfig).start(monitored)
