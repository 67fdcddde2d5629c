/** Where the files of a job are. */
import { createHash } from 'node:crypto'
import { readdirSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Terms } from '../../modes/mapreduce/messages.ts'

export interface Folders {
  /** Of this worker alone. */
  readonly own: string
  /** The store that all workers share: what is in it stays when one of them dies. */
  readonly shared: string
}

/** What a map task made for one reduce task, counted from 0. */
export function pieceFile({ own }: Folders, attempt: number, piece: number): string {
  return join(own, `made-${attempt}-${piece}`)
}

/** The same, as a reduce task has fetched it. */
export function takenFile({ own }: Folders, reduce: number, map: number): string {
  return join(own, `taken-${reduce}-${map}`)
}

/** The values of a key that a reduce task cannot keep in memory. */
export function overflowFile({ own }: Folders, reduce: number): string {
  return join(own, `overflow-${reduce}`)
}

/** The names of requests are not made for files. */
function nameOf(request: string): string {
  return createHash('sha256').update(request).digest('hex').slice(0, 16)
}

/** The output while it is written. It is hidden, so that a job over the same folder never reads it as input. */
export function outputDraft(request: string, out: string, ownName: string): string {
  return join(dirname(out), `${draftPrefix(request)}${ownName}`)
}

function draftPrefix(request: string): string {
  return `.splitbrain-draft-${nameOf(request)}-`
}

/** Nobody wants what the job has left: its results, and drafts of workers that died while they wrote. */
export function sweep({ own, shared }: Folders, { request, out }: Pick<Terms, 'request' | 'out'>): void {
  rmSync(own, { recursive: true, force: true })
  remove(shared, `${nameOf(request)}-`)
  if (out !== null) remove(dirname(out), draftPrefix(request))
}

function remove(folder: string, beginning: string): void {
  try {
    for (const name of readdirSync(folder)) if (name.startsWith(beginning)) rmSync(join(folder, name), { force: true })
  } catch {
    // The folder of a mistaken out= may be missing, unreadable or a file. The job has reported that, and the server must live on.
  }
}

export function planFile({ shared }: Folders, request: string): string {
  return join(shared, `${nameOf(request)}-plan`)
}

/** What a reduce task made, counted from 1. */
export function resultFile({ shared }: Folders, request: string, number: number): string {
  return join(shared, `${nameOf(request)}-result-${number}`)
}
