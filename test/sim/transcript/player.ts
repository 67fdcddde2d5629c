/** Runs a transcript in the simulator. */

import { loadSimulatedMode } from '../../../src/modes/load-simulation.ts'
import { AssertionFailed } from '../../../src/protocol/assert.ts'
import { ModeLoadError } from '../../../src/protocol/mode-load-error.ts'
import { withPureGlobals } from '../../../src/sim/invariants/determinism-guard.ts'
import { Violation } from '../../../src/sim/invariants/invariant-checker.ts'
import type { SimulatedMode } from '../../../src/sim/simulation.ts'
import { readTranscript, type Stanza, writeTranscript } from './file-format.ts'
import { TranscriptError, TranscriptInterpreter } from './interpreter.ts'

/** Returns the transcript with the actual output. A violated invariant becomes output, since a transcript may demonstrate one. */
export async function playTranscript(text: string): Promise<string> {
  let cluster: TranscriptInterpreter | null = null
  const played: Stanza[] = []
  for (const stanza of readTranscript(text)) {
    const rows: string[] = []
    for (const command of stanza.commands) {
      try {
        const { text: line } = command
        // A later `cluster` command starts a new cluster, for example to compare settings.
        if (cluster === null || line.startsWith('cluster ')) {
          const { mode, options } = await parseClusterCommand(line)
          cluster = withPureGlobals(() => new TranscriptInterpreter(mode, options))
        } else {
          const open = cluster
          withPureGlobals(() => open.execute(line))
        }
      } catch (error) {
        rows.push(...(cluster?.takeRows() ?? []), formatViolation(error, command.line))
      }
      rows.push(...(cluster?.takeRows() ?? []))
    }
    played.push({ ...stanza, expected: rows })
  }
  return writeTranscript(played)
}

async function parseClusterCommand(line: string): Promise<{ mode: SimulatedMode; options: Readonly<Record<string, string>> }> {
  const [name, ...options] = line.split(/\s+/)
  if (name !== 'cluster') throw new TranscriptError(`a transcript begins with "cluster", not with "${name}"`)
  const { mode, ...settings } = Object.fromEntries(options.map((option) => option.split('=', 2))) as Readonly<Record<string, string>>
  return { mode: await loadSimulatedMode(mode), options: settings }
}

function formatViolation(error: unknown, line: number): string {
  if (error instanceof Violation) return `broken: ${error.invariant}: ${error.message}`
  if (error instanceof AssertionFailed) return `broken: ${error.message}`
  // Treat a RangeError as a mistake in the transcript too: it is thrown for an invalid setting value.
  if (error instanceof TranscriptError || error instanceof ModeLoadError || error instanceof RangeError)
    throw new TranscriptError(`line ${line}: ${error.message}`)
  throw error
}
