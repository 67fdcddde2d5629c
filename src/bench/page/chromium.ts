/** Drives an installed Chromium through its DevTools protocol. The browser exits when its pipe closes, so it cannot outlive the benchmark. */
import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import type { Readable, Writable } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import { EnvironmentFailure } from '../../util/io/environment-errors.ts'

const PLACES = [
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
]

const CALL_TIMEOUT_MS = 60_000

type Result = Readonly<Record<string, unknown>>

interface Reply {
  readonly id?: number
  readonly result?: Result
  readonly error?: { readonly message: string }
}

export interface Chromium {
  /** `sessionId` names a page or a worker. Without it, the browser itself gets the call. */
  call<T = Result>(method: string, params?: object, sessionId?: string): Promise<T>
  close(): Promise<void>
}

/** The variable `CHROMIUM` names a program in another place. */
export function findChromium(): string | undefined {
  return [process.env.CHROMIUM, ...PLACES].find((path) => path !== undefined && existsSync(path))
}

/** The browser writes only into `folder`, and can resolve no host name. */
export function startChromium(program: string, folder: string): Chromium {
  const flags = [
    ...['--headless', '--remote-debugging-pipe', `--user-data-dir=${folder}/profile`, '--no-first-run'],
    ...['--disable-background-networking', '--disable-component-update', '--host-resolver-rules=MAP * ~NOTFOUND'],
    // Chromium's sandbox refuses to run as root.
    ...(process.geteuid?.() === 0 ? ['--no-sandbox'] : []),
  ]
  const env = { PATH: process.env.PATH, HOME: folder }
  const child = spawn(program, [...flags, 'about:blank'], { env, stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'] })
  const [input, output] = [child.stdio[3] as Writable, child.stdio[4] as Readable]
  const waiting = new Map<number | undefined, (reply: Reply) => void>()
  const ended = new Promise<void>((resolve) => child.on('close', resolve).on('error', resolve))
  const failure = ended.then((): Reply => ({ error: { message: `${program} has ended` } }))
  let [unread, lastId] = ['', 0]
  input.on('error', () => {})
  output.setEncoding('utf8').on('data', (text: string) => {
    const messages = (unread + text).split('\0')
    unread = messages.pop() ?? ''
    for (const reply of messages.map((message) => JSON.parse(message) as Reply)) waiting.get(reply.id)?.(reply)
  })
  return {
    async call<T>(method: string, params = {}, sessionId?: string): Promise<T> {
      const id = ++lastId
      input.write(`${JSON.stringify({ id, method, params, sessionId })}\0`)
      const { result, error } = await Promise.race([
        new Promise<Reply>((resolve) => waiting.set(id, resolve)),
        delay<Reply>(CALL_TIMEOUT_MS, { error: { message: 'it gave no answer' } }, { ref: false }),
        failure,
      ])
      waiting.delete(id)
      if (error !== undefined) throw new EnvironmentFailure(`Chromium's ${method} failed: ${error.message}`)
      return result as T
    },
    close() {
      input.end()
      return ended
    },
  }
}
