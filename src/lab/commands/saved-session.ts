/** Turns a lab's session into the text of a lab file, for `save` and for the page's download. */
import { dirname, relative } from 'node:path'
import { formatAnswer } from '../../language/answers/answer-format.ts'
import { commandNameOfLine } from '../../language/command-classification.ts'
import type { SaveResult, SessionToSave, TranscriptEntry } from '../../language/lab-file/session-export.ts'
import type { Mode } from '../../protocol/mode.ts'
import { labComputer } from '../run/host/lab-computer.ts'
import { mapPaths } from '../run/options-from-settings.ts'
import type { TranscriptLine } from '../session/session.ts'
import type { LabPort } from './lab-interface.ts'

/** A session at one moment. It stays valid while the session goes on. */
export interface SavableSession extends Pick<LabPort, 'setup'> {
  readonly measured: ReadonlyMap<string, number>
  readonly mode: Mode
  /** The session's own list, of which only the first `length` lines had begun. */
  readonly transcript: readonly TranscriptLine[]
  readonly length: number
  readonly nowNs: number
}

/** Commands that the user did not give. The lab runs them after all others have ended, and they must succeed. */
export interface ClosingLines {
  readonly lines: readonly string[]
  readonly notBeforeNs: number
  /** The checks to add to the mode's final checks. `run` prints their verdicts, but says nothing of an `expect` that holds. */
  readonly checks: readonly string[]
}

export function savableSession({ run, session, setup }: LabPort, nowNs = run.clock.nowNs()): SavableSession {
  const { measured, transcript } = session
  return { mode: run.options.mode, setup, measured, transcript, length: transcript.length, nowNs }
}

export async function labTextOf(savable: SavableSession, file: string, closing?: ClosingLines): Promise<SaveResult> {
  const { mode } = savable
  const given = sessionToSave(savable)
  const session = closing === undefined ? given : withClosingLines(given, closing)
  // The parsers of lab files, Markdown and YAML are imported on first use, to keep start-up short.
  const [{ saveLab }, { labContext }] = await Promise.all([
    import('../../language/lab-file/session-export.ts'),
    import('../context/lab-file-context.ts'),
  ])
  return saveLab(withPathsFrom(file, mode, session), { ...labContext, protocolAt: () => mode })
}

/** Names a user's protocol or program by its path relative to `file`. */
export function withPathsFrom<T extends Pick<SessionToSave, 'mode' | 'settings'>>(file: string, mode: Mode, setup: T): T {
  const settings = mapPaths(mode, setup.settings, (path) => relative(dirname(file), path) || '.')
  if (mode.source === undefined) return { ...setup, settings }
  return { ...setup, settings, mode: relative(dirname(file), mode.source.path).replace(/^(?!\.\.\/)/, './') }
}

function withClosingLines(session: SessionToSave, { lines, notBeforeNs, checks }: ClosingLines): SessionToSave {
  const atMs = session.transcript.reduce((latest, { endMs }) => Math.max(latest, endMs), notBeforeNs / 1e6)
  const closing = lines.map(
    (text): TranscriptEntry => ({ text, startMs: atMs, endMs: atMs, printed: { answer: { status: 'ok' }, lines: [] } }),
  )
  const settings = checks.length === 0 ? session.settings : [...session.settings, { name: 'checks', value: checks.join(',') }]
  return { ...session, settings, transcript: [...session.transcript, ...closing] }
}

/** A command that was still pending is saved with an unknown outcome. */
function sessionToSave({ setup, measured, transcript, length, nowNs }: SavableSession): SessionToSave {
  return {
    title: labComputer().simulation() === null ? `A session of ${new Date().toISOString().slice(0, 10)}` : 'A simulated session',
    ...setup,
    measured,
    transcript: transcript.slice(0, length).map(({ text, speed, startNs, endNs, answer }) => {
      const hasEnded = answer !== null && endNs !== null && endNs <= nowNs
      return {
        speed,
        text,
        startMs: startNs / 1e6,
        endMs: (hasEnded ? endNs : nowNs) / 1e6,
        printed: hasEnded ? { answer, lines: formatAnswer(answer, commandNameOfLine(text)) } : null,
      }
    }),
  }
}
