/** Turns a lab's session into the text of a lab file, for `save` and for the page's download. */
import { dirname, relative } from 'node:path'
import { checkCatalog } from '../../checkers/catalog.ts'
import { liveRuleName, type VerdictScene } from '../../events/history-verdicts.ts'
import { formatAnswer } from '../../language/answers/answer-format.ts'
import { commandNameOfLine } from '../../language/command-classification.ts'
import type { SeenCluster, SessionEnd } from '../../language/lab-file/saved/session-types.ts'
import type { SaveResult, SessionToSave } from '../../language/lab-file/session-export.ts'
import type { Mode } from '../../protocol/mode.ts'
import { INVARIANTS_CHECK, ownChecksOf } from '../../protocol/mode-checks.ts'
import { labComputer } from '../run/host/lab-computer.ts'
import { mapPaths } from '../run/options-from-settings.ts'
import { seenClusterOf } from '../session/seen-cluster.ts'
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
  readonly speed: number
  readonly seen: SeenCluster
  readonly shown: VerdictScene
}

/** With `nowNs`, it does not read the clock, not even its speed. The page relies on that, since a reading changes the run. */
export function savableSession({ run, session, setup }: LabPort, nowNs = run.clock.nowNs()): SavableSession {
  const { measured, transcript } = session
  return {
    mode: run.options.mode,
    setup,
    measured,
    transcript,
    length: transcript.length,
    nowNs,
    speed: run.sceneTracker.scene.slowMotion?.speed ?? 1,
    seen: seenClusterOf(run, session),
    shown: run.sceneTracker.scene,
  }
}

/** `idleChecks` are the final checks that have nothing to judge. */
export async function labTextOf(savable: SavableSession, file: string, idleChecks: readonly string[] = []): Promise<SaveResult> {
  const { mode } = savable
  const session = sessionToSave(savable, idleChecks)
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

function endOf(savable: SavableSession, idleChecks: readonly string[]): SessionEnd {
  const { mode, nowNs, speed, seen } = savable
  const stateChecks = ownChecksOf(mode).flatMap(({ name, reads }) => (reads === 'states' ? [name] : []))
  return { atMs: nowNs / 1e6, speed, seen, violations: violationsOf(savable), idleChecks, stateChecks }
}

/** A check of the nodes' state, such as `converged`, is left out. Its verdict holds only for the moment of its command, which is saved. */
function violationsOf({ mode, shown: { verdicts = [], invariants } }: SavableSession): readonly string[] {
  const isOfHistory = (check: string): boolean =>
    checkCatalog.has(check) || ownChecksOf(mode).some(({ name, reads }) => name === check && reads !== 'states')
  const violated = verdicts.filter(({ check, verdict }) => verdict === 'invalid' && isOfHistory(check)).map(({ check }) => check)
  const liveRules = verdicts.map(({ check }) => liveRuleName(check))
  const breaksInvariant = invariants.some(({ name, holds }) => holds === false && !liveRules.includes(name))
  return breaksInvariant && mode.observers?.createInvariantWatch !== undefined ? [...violated, INVARIANTS_CHECK] : violated
}

/** A command that was still pending is saved with an unknown outcome. */
function sessionToSave(savable: SavableSession, idleChecks: readonly string[]): SessionToSave {
  const { setup, measured, transcript, length, nowNs } = savable
  return {
    title: labComputer().simulation() === null ? `A session of ${new Date().toISOString().slice(0, 10)}` : 'A simulated session',
    ...setup,
    measured,
    end: endOf(savable, idleChecks),
    transcript: transcript.slice(0, length).map(({ text, speed, seen, startNs, endNs, answer }) => {
      const hasEnded = answer !== null && endNs !== null && endNs <= nowNs
      return {
        speed,
        text,
        seen,
        startMs: startNs / 1e6,
        endMs: (hasEnded ? endNs : nowNs) / 1e6,
        printed: hasEnded ? { answer, lines: formatAnswer(answer, commandNameOfLine(text)) } : null,
      }
    }),
  }
}
