/** The stored runs of a lesson, if there are several. */
import type { JSX } from 'preact'
import { plural } from '../../../util/plural.ts'
import { countAnswers, countCommands } from '../record/lesson-record.ts'
import type { SavedRun } from '../saved-run.ts'

interface RunListProps {
  readonly runs: readonly SavedRun[]
  open(run: SavedRun): void
}

export function RunList({ runs, open }: RunListProps): JSX.Element | null {
  if (runs.length < 2) return null
  return (
    <details class="run-list">
      <summary>{`Your ${runs.length} runs`}</summary>
      {runs.map((run, at) => (
        <button type="submit" key={`${run.word}&${run.fragment}`} data-run={at} onClick={() => open(run)}>
          {describeRun(run)}
        </button>
      ))}
    </details>
  )
}

export function describeRun(run: SavedRun): string {
  const [answers, commands] = [countAnswers(run), countCommands(run)]
  const parts = [
    run.mode,
    `card ${(run.card ?? 0) + 1}`,
    answers > 0 && plural(answers, 'answer'),
    commands > 0 && plural(commands, 'command'),
  ]
  return parts.filter(Boolean).join(', ')
}
