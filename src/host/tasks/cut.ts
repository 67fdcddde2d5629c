/** Cuts the input of a job into ranges of whole lines, one or more for each map task. */
import { accessSync, closeSync, constants, fstatSync, openSync, readSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { MOST_MAPS, type Terms } from '../../modes/mapreduce/messages.ts'
import { detectFormat, HEAD_BYTES, textFormat } from '../../util/text-decoding.ts'
import { reasonOf } from '../failure.ts'
import { type Folders, planFile } from './files.ts'
import { inputFiles, isThere } from './input-files.ts'
import { nextLineStart, type Range } from './input-lines.ts'
import { reading } from './user-files.ts'
import { linesIn, writeWhole } from './whole-lines.ts'

/** Less is not worth a task of its own. */
const MIN_TASK_BYTES = 4_194_304
/** The limit of ext4, APFS and most other file systems. */
const MAX_NAME_BYTES = 255

/** Returns how many map tasks there are. Rejects with an Error that says what is wrong with the files. */
export async function cut({ request, files, out }: Terms, folders: Folders, ownName: string, minBytes = MIN_TASK_BYTES): Promise<number> {
  const paths = inputFiles(files ?? '')
  checkOutput(out)
  if (paths.length === 0) throw new Error(`${files} is empty, or has only hidden files`)
  const inputs = paths.map((path) => reading(path, () => wholeRange(path)))
  const total = inputs.reduce((sum, [, , size]) => sum + size, 0)
  if (total === 0) throw new Error(`${files} is empty`)
  const tasks = tasksOf(inputs, Math.max(minBytes, Math.ceil(total / (MOST_MAPS - 1))))
  const plan = planFile(folders, request)
  return writeWhole(plan, `${plan}.${ownName}`, (write) => {
    for (const ranges of tasks) write(`${JSON.stringify(ranges)}\n`)
  })
}

/** A job should not learn at its very end that it cannot write its result. */
function checkOutput(out: string | null): void {
  if (out === null) throw new Error('say where the result goes: out=result.txt')
  if (out.endsWith('/')) throw new Error(`out=${out} names a folder, but the result is one file: out=${out}result.txt`)
  if (Buffer.byteLength(basename(out)) > MAX_NAME_BYTES) throw new Error(`the name of out= is longer than ${MAX_NAME_BYTES} bytes`)
  const folder = dirname(out)
  if (!isThere(`${folder}/.`)) throw new Error(`there is no folder ${folder} for out=${out}`)
  try {
    accessSync(folder, constants.W_OK | constants.X_OK)
  } catch (error) {
    throw new Error(`out=${out} cannot be written: ${reasonOf(error)}`)
  }
  if (isThere(out)) throw new Error(`${out} is there already: delete it, or give another name as out=`)
}

/** Throws BadText if the first bytes are neither text nor gzip. */
function wholeRange(path: string): Range {
  const file = openSync(path, 'r')
  try {
    const head = Buffer.allocUnsafe(HEAD_BYTES)
    const format = detectFormat(head.subarray(0, readSync(file, head)))
    return [path, 0, fstatSync(file).size, format.kind === 'gzip' ? 'gzip' : textFormat(format).encoding]
  } finally {
    closeSync(file)
  }
}

/** Each task but the last gets at least `taskBytes`. */
function tasksOf(inputs: readonly Range[], taskBytes: number): Range[][] {
  const tasks: Range[][] = []
  let room = 0
  for (const [path, , size, format] of inputs)
    for (let from = 0; from < size; ) {
      if (room <= 0) {
        tasks.push([])
        room = taskBytes
      }
      const end = from + room
      const to = format === 'gzip' || end >= size ? size : reading(path, () => nextLineStart(path, end, size, format))
      tasks.at(-1)?.push([path, from, to, format])
      room -= to - from
      from = to
    }
  return tasks
}

/** The ranges of the map task with this number, counted from 1. */
export function rangesOf(folders: Folders, request: string, number: number): readonly Range[] {
  let count = 0
  for (const line of linesIn(planFile(folders, request))) if (++count === number) return JSON.parse(line) as readonly Range[]
  throw new Error(`the plan of the job has no map task ${number}`)
}
