import type { Readable } from 'node:stream'
import { BadHistory } from '../history/bad-history.ts'
import { readAnyHistory } from '../history/file/any-history.ts'
import { bytesOf } from '../history/read.ts'
import { comparable } from './comparable.ts'
import { models } from './models.ts'
import { refuseUnknownOperations } from './operations-known.ts'
import type { CheckLimits, Verdict } from './types.ts'

/** Enough for a long history, and an end in sight: one minute, four million configurations (about 1 GB). */
const DEFAULT_LIMITS: CheckLimits = { timeMs: 60_000, configurations: 4_000_000 }

/** A model that nobody wrote: the message names those there are. */
export class UnknownModel extends Error {
  static override readonly name = 'UnknownModel'
  readonly code = 'unknown-model'
}

/** Judges a history file. Rejects with UnknownModel, or with BadHistory, whose one line names file and line. */
export function checkHistoryFile(path: string, model: string, limits: CheckLimits = DEFAULT_LIMITS): Promise<Verdict> {
  return checkHistoryBytes(bytesOf(path), path, model, limits)
}

/** The same of what another program says, on standard input. */
export function checkHistoryStream(input: Readable, model: string, limits: CheckLimits = DEFAULT_LIMITS): Promise<Verdict> {
  return checkHistoryBytes(input, 'standard input', model, limits)
}

/** `file`: how messages call the history. */
export async function checkHistoryBytes(
  bytes: AsyncIterable<Buffer | string>,
  file: string,
  model: string,
  limits: CheckLimits = DEFAULT_LIMITS,
): Promise<Verdict> {
  const checker = models.get(model)
  if (checker === undefined) throw new UnknownModel(`no model ${model}; there are ${[...models.keys()].join(', ')}`)
  const { events: drafts, faults, lines, notes: ofReading } = await readAnyHistory(bytes, file)
  try {
    const { events, notes: ofValues, asWritten } = comparable(drafts, checker.values ?? 'fixed')
    refuseUnknownOperations(events, model)
    const found = checker.check(events, limits, faults)
    const verdict = { ...found, witness: found.witness.map(asWritten) }
    const notes = [...ofReading, ...ofValues]
    return notes.length === 0 ? verdict : { ...verdict, notes: [...notes, ...(verdict.notes ?? [])] }
  } catch (error) {
    if (error instanceof BadHistory) throw new BadHistory(lines[error.line - 1] ?? error.line, error.why, file)
    throw error
  }
}
