/**
 * A stand-in for a lab that the test will kill. It starts the given nodes, sends each the pids of all, and prints the pids once every node
 * has them.
 */
import { start } from '../../../start.ts'

const [program = '', ...configs] = process.argv.slice(2)
const children = configs.map((config) => start(process.execPath, [program, config], { stdio: ['ignore', 'ignore', 'inherit'], ipc: true }))
const pids = children.flatMap((child) => child.pid ?? [])
const going = new Set<unknown>()
for (const child of children) {
  child.on('message', (message: { type: string }) => {
    if (message.type === 'bound') {
      child.send({ type: 'siblings', pids })
      child.send({ type: 'go', addresses: {} })
    }
    // A node sends its first status only after it has handled both `siblings` and `go`.
    if (message.type !== 'status' || going.has(child)) return
    going.add(child)
    if (going.size === children.length) process.stdout.write(`${JSON.stringify(pids)}\n`)
  })
}
