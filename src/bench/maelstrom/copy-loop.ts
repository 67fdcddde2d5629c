/** The baseline for the router: a loop that copies lines between nodes, over the same kind of pipes. It checks and counts nothing else. */
import { closeSync } from 'node:fs'
import { Socket } from 'node:net'
import { processStarter } from '../../cluster/process/execa-spawn.ts'
import { openNodePipes, PipeReader } from '../../network/stdio/node-pipes.ts'

export interface CopyLoop {
  copied(): number
  signal(signal: NodeJS.Signals): void
  close(): Promise<void>
}

const DEST_KEY = '"dest":"'

export async function startCopyLoop(folder: string, count: number, command: readonly [string, ...string[]]): Promise<CopyLoop> {
  const start = await processStarter()
  const ids = Array.from({ length: count }, (_, i) => `n${i}`)
  const inputs = new Map<string, Socket>()
  let copied = 0
  const nodes = (await openNodePipes(folder, count)).map(({ node, lab }, i) => {
    const id = `n${i}`
    const child = start(command, { stdio: node, env: process.env, detached: true })
    for (const descriptor of [...node, lab[2]]) closeSync(descriptor)
    const input = new Socket({ fd: lab[0], readable: false, writable: true }).on('error', () => {})
    inputs.set(id, input)
    input.write(`${JSON.stringify({ src: 'c0', dest: id, body: { type: 'init', msg_id: 1, node_id: id, node_ids: ids } })}\n`)
    let rest = ''
    const output = new PipeReader(lab[1], (chunk) => {
      const lines = (rest + chunk.toString('latin1')).split('\n')
      rest = lines.pop() ?? ''
      const batches = new Map<string, string>()
      for (const line of lines) {
        const at = line.indexOf(DEST_KEY) + DEST_KEY.length
        const dest = line.slice(at, line.indexOf('"', at))
        batches.set(dest, `${batches.get(dest) ?? ''}${line}\n`)
      }
      for (const [dest, batch] of batches) inputs.get(dest)?.write(batch, 'latin1')
      copied += lines.length
      return true
    })
    return { child, input, output }
  })
  const signal = (name: NodeJS.Signals): void => {
    for (const { child } of nodes) child.kill(name)
  }
  // A stopped node would not notice the end of its input, so it must be killed if the benchmark is interrupted.
  const killAll = (): void => signal('SIGKILL')
  process.once('exit', killAll)
  return {
    copied: () => copied,
    signal,
    async close() {
      process.off('exit', killAll)
      killAll()
      for (const { input, output } of nodes) for (const socket of [input, output]) socket.destroy()
      await Promise.all(nodes.map(({ child }) => child.result))
    },
  }
}
