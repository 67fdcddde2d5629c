/** Drives Node's inspector as a debugger does, against the built command. */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, it, onTestFinished } from 'vitest'
import { folderWith } from '../../loader/protocol-files.ts'

const COMMAND = join(import.meta.dirname, '../../../bin/splitbrain.js')

const FILES = {
  'mine.ts': `import { protocol } from 'splitbrain/protocol'
import { sum } from './math.ts'
interface Unused {
  readonly field: number
}
const p = protocol()
const node = p.role({ memory: { total: 0 } }, {
  start(me) {
    const count: number = 5000
    me.memory.total = sum(count)
  },
})
const always = { 'no total is negative': (world) => world.all(node).every(({ memory }) => memory.total >= 0) }
export default p.define({ roles: { n: node }, always, nodes: 1, operations: [], faults: { crash: false }, explore: { crashes: 0 } })
`,
  'math.ts': `export function sum(count: number): number {
  let total = 0
  for (let i = 0; i < count; i++) {
    total += i
    total %= 1000
  }
  return total
}
`,
}

/** Each breakpoint has an expression to evaluate at its first hit. */
interface Breakpoint {
  readonly file: keyof typeof FILES
  readonly line: number
  readonly condition?: string
  readonly expression: string
}

// biome-ignore lint/suspicious/noExplicitAny: the inspector's messages have a shape for each method
type Fields = any

/** One thread's end of the inspector protocol. */
class Session {
  onEvent: (method: string, params: Fields) => unknown = () => {}
  readonly #send: (text: string) => void
  readonly #waiting = new Map<number, (result: Fields) => void>()

  constructor(send: (text: string) => void) {
    this.#send = send
  }

  call(method: string, params: object = {}): Promise<Fields> {
    const id = this.#waiting.size + 1
    this.#send(JSON.stringify({ id, method, params }))
    return new Promise((resolve) => this.#waiting.set(id, resolve))
  }

  receive(text: string): void {
    const { id, result, method, params } = JSON.parse(text)
    if (id === undefined) this.onEvent(method, params)
    else this.#waiting.get(id)?.(result)
  }
}

async function runWithBreakpoints(args: readonly string[], breakpoints: readonly Breakpoint[], input = '') {
  const folder = folderWith(FILES)
  const child = spawn(process.execPath, ['--inspect-brk=127.0.0.1:0', COMMAND, ...args, '--mode', './mine.ts'], { cwd: folder })
  onTestFinished(() => void child.kill('SIGKILL'))
  child.stdin.end(input)
  let [stdout, stderr] = ['', '']
  child.stdout.on('data', (data) => (stdout += data))
  child.stderr.on('data', (data) => (stderr += data))
  const closed = once(child, 'close')
  await expect.poll(() => stderr, { timeout: 30_000 }).toMatch(/ws:\S+\s/)
  const socket = new WebSocket(/ws:\S+/.exec(stderr)?.[0] ?? '')
  await once(socket, 'open')
  const hits: { place: string; value: unknown; thread: string }[] = []
  const maps = new Map<string, { sources: string[]; sourcesContent: string[]; mappings: string }>()

  const attach = async (session: Session, thread: string, onOtherEvent: Session['onEvent'] = () => {}): Promise<void> => {
    const byId = new Map<string, Breakpoint>()
    session.onEvent = async (method, params) => {
      if (method === 'Debugger.scriptParsed' && params.url.endsWith('.ts') && params.sourceMapURL)
        maps.set(params.url, JSON.parse(Buffer.from(params.sourceMapURL.split(',')[1], 'base64').toString()))
      if (method !== 'Debugger.paused') return onOtherEvent(method, params)
      const [breakpointId] = params.hitBreakpoints ?? []
      const breakpoint = byId.get(breakpointId)
      if (breakpoint !== undefined) {
        const [{ callFrameId, location }] = params.callFrames
        const { result } = await session.call('Debugger.evaluateOnCallFrame', { callFrameId, expression: breakpoint.expression })
        hits.push({ place: `${breakpoint.file}:${location.lineNumber + 1}`, value: result.value, thread })
        await session.call('Debugger.removeBreakpoint', { breakpointId })
      }
      return session.call('Debugger.resume')
    }
    await session.call('Debugger.enable')
    for (const breakpoint of breakpoints) {
      const { file, line, condition } = breakpoint
      const url = pathToFileURL(join(folder, file)).href
      byId.set((await session.call('Debugger.setBreakpointByUrl', { url, lineNumber: line - 1, condition })).breakpointId, breakpoint)
    }
    await session.call('Runtime.runIfWaitingForDebugger')
  }

  const main = new Session((text) => socket.send(text))
  const workers = new Map<string, Session>()
  socket.addEventListener('message', ({ data }) => main.receive(String(data)))
  await main.call('NodeWorker.enable', { waitForDebuggerOnStart: true })
  await main.call('NodeRuntime.notifyWhenWaitingForDisconnect', { enabled: true })
  await attach(main, 'main', (method, { sessionId, message } = {}) => {
    if (method === 'NodeRuntime.waitingForDisconnect') socket.close()
    if (method === 'NodeWorker.receivedMessageFromWorker') workers.get(sessionId)?.receive(message)
    if (method !== 'NodeWorker.attachedToWorker') return
    const worker = new Session((text) => void main.call('NodeWorker.sendMessageToWorker', { sessionId, message: text }))
    workers.set(sessionId, worker)
    void attach(worker, 'worker')
  })
  const [code] = await closed
  return { code, stdout, hits, map: maps.get(pathToFileURL(join(folder, 'mine.ts')).href) }
}

const IN_BOTH_FILES: readonly Breakpoint[] = [
  { file: 'mine.ts', line: 10, expression: 'me.id + " " + count + " " + typeof $import1.sum' },
  { file: 'math.ts', line: 4, condition: 'i === 4', expression: 'total' },
]

it.each([
  ['main', ['sim', '--seeds', '1', '--trace']],
  ['worker', ['sim', '--seeds', '1..2', '--jobs', '1']],
  ['main', ['explore', '--time', '1s']],
  ['main', ['debug']],
])('breakpoints bind in the file and its import, in the %s thread of %j', async (thread, args) => {
  const { code, stdout, hits, map } = await runWithBreakpoints(args, IN_BOTH_FILES)
  expect(hits).toEqual([
    { place: 'mine.ts:10', value: 'n1 5000 function', thread },
    { place: 'math.ts:4', value: 6, thread },
  ])
  expect(map?.sourcesContent).toEqual([FILES['mine.ts']])
  expect(map?.mappings.split(';')).toHaveLength(FILES['mine.ts'].split('\n').length)
  expect(code, stdout).toBe(0)
})

/** Uses this much processor time in the paused thread, as other workers would during a long pause. */
const busyFor = (ms: number): string => `(() => {
  const { cpuUsage } = Function('return process')()
  for (const before = cpuUsage(); cpuUsage(before).user + cpuUsage(before).system < ${ms * 1000}; );
  return true
})()`

it('a long pause within a loop does not count as an endless loop', async () => {
  // The guard starts to measure at its first check after 50 ms, and allows 5 s from there.
  const { code, stdout, hits } = await runWithBreakpoints(
    ['sim', '--seeds', '1', '--jobs', '1'],
    [
      { file: 'math.ts', line: 4, condition: 'i === 1500', expression: busyFor(200) },
      { file: 'math.ts', line: 5, condition: 'i === 2500', expression: busyFor(5_500) },
    ],
  )
  expect(hits.map(({ value }) => value)).toEqual([true, true])
  expect(code, stdout).toBe(0)
})
