/** Plays generated sessions on the page's recorded run, saves them, and runs the files with the built command. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { RecordedRun } from '../../../src/browser-lab/run/recorded-run.ts'
import { labDownloadOf } from '../../../src/browser-lab/worker/lab-download.ts'
import { Playhead } from '../../../src/browser-lab/worker/playhead.ts'
import type { Frame } from '../../../src/browser-lab/worker/timeline.ts'
import { suiteFailures } from '../../../src/report/suite-failures.ts'
import { give, withRun } from '../browser-lab/node-runs.ts'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'
import type { Suite } from '../generated/run-labs.ts'
import { lineOf, type SessionPlan } from './sessions.ts'

export interface SavedSession {
  readonly plan: SessionPlan
  readonly lines: readonly string[]
  readonly text: string
}

export interface Rerun extends SavedSession {
  /** Why the file did not pass without a warning. Empty if it did. */
  readonly problems: readonly string[]
}

async function pause(run: RecordedRun, ms: number): Promise<void> {
  for (const untilMs = run.nowMs + ms; run.nowMs < untilMs;) await run.tick()
}

/** Returns the lines that were given, and the session's last moment. */
export function play(plan: SessionPlan): Promise<{ readonly lines: readonly string[]; readonly frame: Frame }> {
  return withRun({ mode: plan.mode, settings: plan.settings }, async (run) => {
    if (plan.place === 'page') await give(run, 'speed 1/20')
    while (run.lab.scene.observed?.state !== 'healthy') await run.tick()
    const lines: string[] = []
    for (const [index, move] of plan.moves.entries()) {
      const line = lineOf(plan, move, index, run.lab.scene, lines)
      lines.push(line)
      await give(run, line, !move.isImpatient)
      await pause(run, move.pauseMs)
    }
    return { lines, frame: new Playhead(run).present }
  })
}

export async function download(frame: Frame): Promise<string> {
  const saved = await labDownloadOf(frame)
  if (saved.type !== 'lab') throw new Error(`not saved: ${JSON.stringify(saved)}`)
  return saved.text
}

export async function rerun(sessions: readonly SavedSession[], flags: readonly string[]): Promise<Rerun[]> {
  const folder = freshFolder()
  const files = sessions.map((_, index) => `${index}.md`)
  for (const [index, { text }] of sessions.entries()) writeFileSync(join(folder, `${index}.md`), text)
  const { code, out, err } = await runBuilt(['run', ...files, ...flags, '--json', 'result.json'], '', folder)
  if (![0, 1, 4].includes(code ?? -1)) throw new Error(`"run" ended with exit code ${code}:\n${err}\n${out}`)
  const suites: Suite[] = JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8')).suites
  return sessions.map((session, index) => ({ ...session, problems: problemsOf(suites.find(({ file }) => file === files[index])) }))
}

function problemsOf(suite: Suite | undefined): readonly string[] {
  if (suite === undefined) return ['the file did not run']
  const warnings = (suite.warnings ?? []).map(({ code, message }) => `${code}: ${message}`)
  return suite.status === 'passed' ? warnings : [suite.status, ...suiteFailures(suite).map(({ message }) => message), ...warnings]
}
