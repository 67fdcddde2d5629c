/**
 * Entry point of the dashboard process, `splitbrain top`. It is bundled separately, because its terminal library, blessed, is CommonJS and
 * loads files by relative path.
 */
import type { ReadStream, WriteStream } from 'node:tty'
import type { TerminalTheme } from '../tui/style/theme.ts'
import { BackgroundQuery } from '../tui/terminal/background-query.ts'
import { exit, SIGNAL_EXIT_CODES } from '../util/exit-code-table.ts'
import { commandHint } from '../util/io/command-hint.ts'
import { printable } from '../util/text-width.ts'
import type { LabTarget } from './connection/lab-discovery.ts'
import { LabWatcher, type WatcherView } from './connection/lab-reconnector.ts'
import { DashboardScreen } from './dashboard-screen.ts'
import { formatNodeCount, observedHealth } from './panes/title-bar.ts'

export interface DashboardOptions {
  readonly input: ReadStream
  readonly output: WriteStream
  readonly folder: string
  readonly target: LabTarget
  readonly wait: boolean
  readonly theme: TerminalTheme
}

export interface DashboardExit {
  readonly code: number
  /** A line to print after the terminal is restored. */
  readonly words: string
}

/** The title bar shows a warning after this long without a snapshot. A busy lab may skip one or two. */
const SILENT_MS = 2_500
const REDRAW_INTERVAL_MS = 1_000

export async function runDashboard(options: DashboardOptions): Promise<DashboardExit> {
  // The cast keeps TypeScript, which misses the assignment inside a callback, from narrowing the type to null.
  let screen = null as DashboardScreen | null
  let paused: WatcherView | null = null
  const now = (): number => performance.now()
  const draw = (view: WatcherView): void => {
    const { hello, snapshot, phase, note, receivedMs } = paused ?? view
    const silentMs = phase === 'attached' && paused === null ? now() - receivedMs : 0
    const silentSeconds = silentMs > SILENT_MS ? Math.floor(silentMs / 1_000) : 0
    if (view.snapshot !== null) screen?.record(view.snapshot)
    screen?.show({ hello, scene: snapshot?.scene ?? null, note, silentSeconds, paused: paused !== null })
  }
  const watcher = new LabWatcher({ folder: options.folder, target: options.target, now, changed: draw })
  const connectError = await watcher.connect()
  if (connectError !== null && !options.wait) return { code: exit.environment, words: connectError }
  const { input, output, theme } = options
  const query = new BackgroundQuery(theme)
  const stopFiltering = filterBackgroundReply(input, query, () => screen?.repaint())
  const exited = new Promise<DashboardExit>((resolve) => {
    const leave = (code: number, message: string): void => resolve({ code, words: message })
    installExitHandlers(() => screen?.close(), leave)
    const pause = (): void => {
      paused = paused === null ? watcher.view : null
      draw(watcher.view)
    }
    screen = new DashboardScreen({ ...options, leave: () => leave(0, exitMessage(watcher.view)), pause })
  })
  query.send((text) => void output.write(text))
  draw(watcher.view)
  if (connectError !== null)
    watcher.pollUntilConnected(`waiting for a lab; start one with ${commandHint('splitbrain')} in another terminal`)
  // A stalled lab sends nothing, so a timer is needed to show how long it has been silent.
  const timer = setInterval(() => draw(watcher.view), REDRAW_INTERVAL_MS)
  const result = await exited
  clearInterval(timer)
  watcher.close()
  screen?.close()
  stopFiltering()
  const late = query.drainReply(input, () => input.setRawMode(false).pause())
  if (late !== null) input.setRawMode(true).resume()
  await late?.done
  return result
}

/**
 * Removes the terminal's reply to the background-colour query from the input, because its ESC byte would be read as the key that quits.
 * Returns a function that stops the filtering.
 */
function filterBackgroundReply(input: ReadStream, query: BackgroundQuery, changed: () => void): () => void {
  const emit = input.emit as (event: string | symbol, ...args: unknown[]) => boolean
  const filtered = (event: string | symbol, ...args: unknown[]): boolean => {
    const [bytes] = args
    if (event !== 'data' || !(bytes instanceof Uint8Array)) return emit.call(input, event, ...args)
    const taken = query.filterInput(bytes)
    if (taken.changed) changed()
    return taken.keys.length === 0 || emit.call(input, 'data', taken.keys)
  }
  Object.assign(input, { emit: filtered })
  return () => void Object.assign(input, { emit })
}

/**
 * Installs the exit handlers. Call it before the blessed library installs its own, which would hide the original error behind another one.
 */
function installExitHandlers(restore: () => void, leave: (code: number, message: string) => void): void {
  const onCrash = (error: unknown): void => {
    restore()
    const message = error instanceof Error ? (error.stack ?? error.message) : String(error)
    process.stderr.write(`splitbrain top: ${printable(message)}\n`)
    process.exit(1)
  }
  process.on('uncaughtException', onCrash).on('unhandledRejection', onCrash)
  for (const [signal, code] of Object.entries(SIGNAL_EXIT_CODES)) process.on(signal, () => leave(code, 'splitbrain top: stopped'))
}

function exitMessage({ hello, snapshot, phase, note }: WatcherView): string {
  if (hello === null) return 'splitbrain top: no lab was found'
  if (phase === 'waiting') return `splitbrain top: ${note ?? 'the lab has ended'}`
  if (snapshot === null) return `splitbrain top: lab ${hello.pid} is still running`
  const { scene } = snapshot
  return `splitbrain top: lab ${hello.pid} (${scene.mode}, ${formatNodeCount(scene)}) is ${observedHealth(scene) ?? 'starting'} and still running`
}
