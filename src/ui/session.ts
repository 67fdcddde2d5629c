/** The lab on the real terminal: signals, history file, and a terminal that is restored on every way out. */

import { join } from 'node:path'
import type { ReadStream, WriteStream } from 'node:tty'
import { printable } from '../lab/execute/text-width.ts'
import { stateFolder } from '../lab/run/state-folder.ts'
import { exitOfError } from '../report/outcome.ts'
import type { Scene } from '../stream/scene.ts'
import { fitCommands } from './command-lines.ts'
import { appendHistory, readHistory } from './history-file.ts'
import type { LabPort } from './lab-port.ts'
import { Look } from './look.ts'
import { OpeningLab } from './opening-lab.ts'
import { summaryOf } from './prompt-summary.ts'
import { LabScreen } from './screen/lab-screen.ts'
import { LiveSource } from './screen/live-source.ts'
import type { Guide } from './screen/types.ts'
import { views } from './screen/views/index.ts'
import { TtyTerminal } from './terminal.ts'

export interface SessionOptions {
  readonly input: ReadStream
  readonly output: WriteStream
  readonly env: Readonly<Record<string, string | undefined>>
  readonly locals: ReadonlyMap<string, () => Promise<readonly string[]>>
  /** What to show until the lab is open. */
  readonly starting: Scene
  /** What stands beside the lab, if anything. */
  readonly guide?: (lab: LabPort) => Guide
}

export interface SessionEnd {
  readonly code: number
  /** The lesson that somebody typed `play` for. */
  readonly lesson: string | null
}

/** As a shell reports a signal: 128 and its number. */
const signals = { SIGHUP: 129, SIGTERM: 143 } as const

/**
 * Paints the screen, then opens the lab behind it; runs until the person leaves or the lab cannot be opened. The lab is
 * closed when it resolves.
 */
export async function runSession(open: () => Promise<LabPort>, options: SessionOptions): Promise<SessionEnd> {
  const look = new Look(options.env, options.output)
  const terminal = new TtyTerminal(options.input, options.output, look)
  const historyFile = join(stateFolder(options.env), 'history')
  const failed: unknown[] = []
  const fail = (error: unknown): void => {
    failed.push(error)
    screen.leave(exitOfError(error))
  }
  const lab = new OpeningLab(painted().then(open), options.starting, (error) => {
    // A node that was just being born may hear the ctrl-c of whoever leaves.
    if (!screen.leaving) fail(error)
  })
  const guide = options.guide?.(lab) ?? null
  const now = (): number => performance.now()
  const screen = new LabScreen(lab, terminal, {
    source: new LiveSource(lab, now),
    history: readHistory(historyFile),
    get style() {
      return look.style
    },
    locals: options.locals,
    views,
    guide,
    // With them comes the whole lab language, a tenth of what the first frame would wait for.
    lessons: {
      whyNot: async (name) => (await import('../lab/play/lessons.ts')).whyNoLesson(name),
      next: async () => (await import('../lab/play/learn.ts')).nextToLearn(options.env),
    },
    remember: (line) => void appendHistory(historyFile, [line]),
    failed: fail,
    now,
  })
  const detach = onTheWayOut(screen, terminal, fail)
  try {
    const code = await screen.run()
    for (const error of failed) terminal.write(`splitbrain: ${printable(error instanceof Error ? error.message : String(error))}\n`)
    if (screen.leftOpen)
      terminal.write(
        `${fitCommands([...summaryOf(lab, screen.tally, screen.lastScene), ...(guide?.summary() ?? [])].map(printable), terminal.size.columns).join('\n')}\n`,
      )
    return { code, lesson: screen.lesson }
  } finally {
    terminal.stop()
    await terminal.settle()
    detach()
  }
}

/** After the first paint, which a timer of its own does: what follows keeps this thread busy for a while. */
function painted(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, 1))
}

/** What signals do to whatever has the terminal. */
export interface Interruptible {
  interrupt(): void
  resume(): void
  leave(code: number): void
}

/** Every way a process can end passes here, so that no shell is left without echo. Answers how to undo it. */
export function onTheWayOut(screen: Interruptible, terminal: Pick<TtyTerminal, 'stop'>, fail: (error: unknown) => void): () => void {
  const interrupt = (): void => screen.interrupt()
  const resume = (): void => screen.resume()
  const stop = (): void => terminal.stop()
  const leave = Object.entries(signals).map(([signal, code]) => ({ signal, listener: (): void => screen.leave(code) }))
  process.on('SIGINT', interrupt).on('SIGCONT', resume).on('exit', stop).on('uncaughtException', fail).on('unhandledRejection', fail)
  for (const { signal, listener } of leave) process.on(signal, listener)
  return () => {
    process.off('SIGINT', interrupt).off('SIGCONT', resume).off('exit', stop)
    process.off('uncaughtException', fail).off('unhandledRejection', fail)
    for (const { signal, listener } of leave) process.off(signal, listener)
  }
}
