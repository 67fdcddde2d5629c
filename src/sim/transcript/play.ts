/** Plays a transcript from its first line, and says what really happens. */
import { AssertionFailed } from '../../machine/assert.ts'
import { findMode } from '../../modes/registry.ts'
import { Violation } from '../monitor.ts'
import { withPureGlobals } from '../purity.ts'
import { tellsTheSame } from './earlier-words.ts'
import { readTranscript, type Stanza, writeTranscript } from './file.ts'
import { Stage, TranscriptProblem } from './stage.ts'

export interface Played {
  /** The file as it would read if it told what happens. */
  readonly text: string
  /** The first stanza that tells something else: its line, and the two versions. Null: all is as it says. */
  readonly difference: { readonly line: number; readonly expected: readonly string[]; readonly actual: readonly string[] } | null
}

/** Throws TranscriptProblem, with the line, for what is no transcript. A broken rule is a row, for a lesson may show one. */
export function playTranscript(text: string): Played {
  let stage: Stage | null = null
  let difference: Played['difference'] = null
  const played = readTranscript(text).map((stanza): Stanza => {
    const rows: string[] = []
    for (const command of stanza.commands) {
      try {
        const { text: words } = command
        // Another cluster may follow, to show the same under other settings.
        if (stage === null || words.startsWith('cluster ')) stage = withPureGlobals(() => openStage(words))
        else {
          const open = stage
          withPureGlobals(() => open.do(words))
        }
      } catch (error) {
        rows.push(...(stage?.take() ?? []), brokenRule(error, command.line))
      }
      rows.push(...(stage?.take() ?? []))
    }
    if (difference === null && stanza.commands.length > 0 && !tellsTheSame(stanza.expected, rows))
      difference = { line: stanza.commands[0]?.line ?? 0, expected: stanza.expected, actual: rows }
    return { ...stanza, expected: rows }
  })
  return { text: writeTranscript(played), difference }
}

/** `cluster mode=raft nodes=3 …` */
function openStage(words: string): Stage {
  const [name, ...options] = words.split(/\s+/)
  if (name !== 'cluster') throw new TranscriptProblem(`a transcript begins with "cluster", not with "${name}"`)
  const { mode: modeName = 'raft', ...given } = Object.fromEntries(options.map((option) => option.split('=', 2))) as Readonly<
    Record<string, string>
  >
  const mode = findMode(modeName)
  if (mode === null) throw new TranscriptProblem(`there is no mode ${modeName}`)
  return new Stage(mode, given)
}

function brokenRule(error: unknown, line: number): string {
  if (error instanceof Violation) return `broken: ${error.invariant}: ${error.message}`
  if (error instanceof AssertionFailed) return `broken: ${error.message}`
  // Settings that do not parse.
  if (error instanceof TranscriptProblem || error instanceof RangeError) throw new TranscriptProblem(`line ${line}: ${error.message}`)
  throw error
}
