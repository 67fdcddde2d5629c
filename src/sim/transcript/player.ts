/** Runs a transcript in the simulator, and compares the actual output with the expected. */

import { AssertionFailed } from '../../protocol/assert.ts'
import { ModeLoadError } from '../../protocol/mode-load-error.ts'
import { withPureGlobals } from '../invariants/determinism-guard.ts'
import { Violation } from '../invariants/invariant-checker.ts'
import type { SimulatedMode } from '../simulation.ts'
import { readTranscript, type Stanza, writeTranscript } from './file-format.ts'
import { TranscriptError, TranscriptInterpreter } from './interpreter.ts'

/** Loads the mode that a `cluster` command names, or the default mode. Rejects with ModeLoadError. */
export type ModeLoader = (name: string | undefined) => Promise<SimulatedMode>

export interface TranscriptResult {
  /** The transcript with the actual output in place of the expected. */
  readonly text: string
  /** The line, expected output and actual output of the first mismatch, or null if all output matches. */
  readonly difference: { readonly line: number; readonly expected: readonly string[]; readonly actual: readonly string[] } | null
}

/**
 * Runs a transcript; throws TranscriptError if it is invalid. A violated invariant becomes output, not an error, since a lesson may
 * demonstrate one.
 */
export async function playTranscript(text: string, loadMode: ModeLoader): Promise<TranscriptResult> {
  let cluster: TranscriptInterpreter | null = null
  let difference: TranscriptResult['difference'] = null
  const played: Stanza[] = []
  for (const stanza of readTranscript(text)) {
    const rows: string[] = []
    for (const command of stanza.commands) {
      try {
        const { text: line } = command
        // A later `cluster` command starts a new cluster, for example to compare settings.
        if (cluster === null || line.startsWith('cluster ')) {
          const { mode, options } = await parseClusterCommand(line, loadMode)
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
    if (difference === null && stanza.commands.length > 0 && !areRowsEqual(stanza.expected, rows)) {
      difference = { line: stanza.commands[0]?.line ?? 0, expected: stanza.expected, actual: rows }
    }
    played.push({ ...stanza, expected: rows })
  }
  return { text: writeTranscript(played), difference }
}

function areRowsEqual(expected: readonly string[], actual: readonly string[]): boolean {
  return expected.length === actual.length && expected.every((row, at) => row === actual[at])
}

async function parseClusterCommand(
  line: string,
  loadMode: ModeLoader,
): Promise<{ mode: SimulatedMode; options: Readonly<Record<string, string>> }> {
  const [name, ...options] = line.split(/\s+/)
  if (name !== 'cluster') throw new TranscriptError(`a transcript begins with "cluster", not with "${name}"`)
  const { mode, ...settings } = Object.fromEntries(options.map((option) => option.split('=', 2))) as Readonly<Record<string, string>>
  return { mode: await loadMode(mode), options: settings }
}

function formatViolation(error: unknown, line: number): string {
  if (error instanceof Violation) return `broken: ${error.invariant}: ${error.message}`
  if (error instanceof AssertionFailed) return `broken: ${error.message}`
  // Treat a RangeError as a mistake in the transcript too: it is thrown for an invalid setting value.
  if (error instanceof TranscriptError || error instanceof ModeLoadError || error instanceof RangeError)
    throw new TranscriptError(`line ${line}: ${error.message}`)
  throw error
}
