/** Paths and cleanup of a job's intermediate files. */
import { createHash } from 'node:crypto'
import { readdirSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { JobConfig, TaskAssignment } from '../mapreduce/messages.ts'

export interface JobFolders {
  /** The worker's local folder, which is lost when the worker restarts. */
  readonly own: string
  /** The folder shared by all workers, which survives a crash (the role of GFS in the MapReduce paper). */
  readonly shared: string
}

/** Returns the path of the file that holds one partition (numbered from 0) of a map attempt's output. */
export function mapOutputFile({ own }: JobFolders, attempt: number, partition: number): string {
  return join(own, `made-${attempt}-${partition}`)
}

export function fetchedPartitionFile({ own }: JobFolders, reduce: number, map: number): string {
  return join(own, `taken-${reduce}-${map}`)
}

/** Returns the path of the file for those values of a key that do not fit in a reduce task's memory. */
export function overflowFile({ own }: JobFolders, reduce: number): string {
  return join(own, `overflow-${reduce}`)
}

/** Hashes a request id for use in a file name, since the id may contain unsafe characters. */
function requestHash(request: string): string {
  return createHash('sha256').update(request).digest('hex').slice(0, 16)
}

/** Returns the path of the temporary file that is renamed to the output. It is hidden, so that no job reads it as input. */
export function outputDraft(request: string, out: string, draftSuffix: string): string {
  return join(dirname(out), `${draftPrefix(request)}${draftSuffix}`)
}

function draftPrefix(request: string): string {
  return `.splitbrain-draft-${requestHash(request)}-`
}

/** Deletes a finished job's intermediate files, including temporary output files left by crashed workers. */
export function deleteJobFiles({ own, shared }: JobFolders, { request, out }: Pick<JobConfig, 'request' | 'out'>): void {
  rmSync(own, { recursive: true, force: true })
  removeByPrefix(shared, `${requestHash(request)}-`)
  if (out !== null) removeByPrefix(dirname(out), draftPrefix(request))
}

function removeByPrefix(folder: string, prefix: string): void {
  try {
    for (const name of readdirSync(folder)) if (name.startsWith(prefix)) rmSync(join(folder, name), { force: true })
  } catch {
    // Ignore the error: the output folder may be missing, unreadable or a file, and the job has already reported that.
  }
}

export function planFile({ shared }: JobFolders, request: string): string {
  return join(shared, `${requestHash(request)}-plan`)
}

/** Returns the path of the output file of a reduce task (numbered from 1). */
export function reduceOutputFile({ shared }: JobFolders, request: string, number: number): string {
  return join(shared, `${requestHash(request)}-result-${number}`)
}

export interface FileTask {
  readonly terms: JobConfig
  readonly order: TaskAssignment
  readonly folders: JobFolders
}
