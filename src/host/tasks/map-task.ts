/** A map task over files: its pairs are sorted in memory, spilled to disk when there are many, and merged into one piece for each reduce task. */
import { renameSync, rmSync } from 'node:fs'
import { groupLines, Pieces } from '../../modes/mapreduce/functions.ts'
import { combineGroup, type Emit, failure, mapLine, TaskFailure } from './calls.ts'
import { rangesOf } from './cut.ts'
import type { FileTask } from './do-task.ts'
import { pieceFile } from './files.ts'
import { placeOfLine, readLines } from './input-lines.ts'
import { explain } from './locate.ts'
import type { UserFunctions } from './own-functions.ts'
import { mergedGroups } from './sorted-groups.ts'
import { writeWhole } from './whole-lines.ts'

const SPILL_BYTES = 48 * 1_048_576
/** For this many keys of a task, `combine=on` is tested by a second call of reduce. */
const VERIFIED_KEYS = 1_000

/** Returns how many values travel to the reduce tasks. */
export async function mapTask({ terms, order, folders }: FileTask, functions: UserFunctions, spillBytes = SPILL_BYTES): Promise<number> {
  const { reducers, combine, request } = terms
  const runs: string[][] = Array.from({ length: reducers }, () => [])
  let pieces = new Pieces(reducers)
  let travelling = 0
  let combined = 0
  const spill = async (): Promise<void> => {
    for (const [piece, files] of runs.entries()) {
      const file = `${pieceFile(folders, order.attempt, piece)}.${files.length}`
      await writeWhole(file, `${file}.draft`, async (write) => {
        for (const group of pieces.groups(piece))
          for (const line of groupLines(combine ? await combineGroup(functions, group, combined++ < VERIFIED_KEYS) : group)) write(line)
      })
      files.push(file)
    }
    travelling += combine ? pieces.keys : pieces.pairs
    pieces = new Pieces(reducers)
  }
  const emit: Emit = (key, value) => {
    pieces.add(key, value)
    if (pieces.bytes < spillBytes) return undefined
    // A full disk is not a mistake of the line that map is working on.
    return spill().catch((error: unknown) => Promise.reject(error instanceof TaskFailure ? error : new TaskFailure(explain(error))))
  }
  for (const range of rangesOf(folders, request, order.number)) {
    let index = 0
    for await (const lines of readLines(range))
      for (const line of lines) {
        try {
          const pending = mapLine(functions, line, emit)
          if (pending !== undefined) await pending
        } catch (error) {
          throw await failure(functions, 'map', error, `input ${await placeOfLine(range, index)}`)
        }
        index++
      }
  }
  await spill()
  for (const [piece, files] of runs.entries()) await mergeRuns(files, pieceFile(folders, order.attempt, piece))
  return travelling
}

async function mergeRuns(files: readonly string[], path: string): Promise<void> {
  const [only, ...others] = files
  if (only !== undefined && others.length === 0) return renameSync(only, path)
  await writeWhole(path, `${path}.draft`, (write) => {
    for (const { text } of mergedGroups(files)) write(`${text}\n`)
  })
  for (const file of files) rmSync(file)
}
