/** Divides a job's input into splits, one per map task. A split is one or more ranges of whole lines. */
import { accessSync, constants, fstatSync, readSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { HEAD_BYTES, isGzip } from '../../../../util/io/byte-streams.ts'
import { systemReasonOf } from '../../../../util/io/environment-errors.ts'
import { openFile } from '../../../../util/io/open-file.ts'
import { encodingOf } from '../../../../util/io/text-decoding.ts'
import { withPathInErrors } from '../../../../util/io/user-script-files.ts'
import { type JobConfig, MAX_MAPS } from '../../mapreduce/messages.ts'
import { readFileLines, writeLinesAtomically } from '../intermediate-file-io.ts'
import { type JobFolders, planFile } from '../intermediate-file-paths.ts'
import { listInputFiles, pathExists } from './input-files.ts'
import { type InputRange, nextLineStart } from './line-reader.ts'

/** Minimum size of a split: less input is not worth the overhead of a task. */
const MIN_TASK_BYTES = 4_194_304
/** The file name length limit of ext4, APFS and most other file systems. */
const MAX_NAME_BYTES = 255

/** Divides the input into splits, one per map task, writes them to the job's plan file and returns their number. Rejects on bad input. */
export async function splitInput(
  { request, files, out }: JobConfig,
  folders: JobFolders,
  draftSuffix: string,
  minBytes = MIN_TASK_BYTES,
): Promise<number> {
  const paths = listInputFiles(files ?? '')
  checkOutput(out)
  if (paths.length === 0) throw new Error(`${files} is empty, or has only hidden files, so the job has no input`)
  const inputs = paths.map((path) => withPathInErrors(path, () => wholeRange(path)))
  const total = inputs.reduce((sum, [, , size]) => sum + size, 0)
  if (total === 0) throw new Error(`${files} is empty`)
  const tasks = groupIntoSplits(inputs, Math.max(minBytes, Math.ceil(total / (MAX_MAPS - 1))))
  const plan = planFile(folders, request)
  return writeLinesAtomically(plan, `${plan}.${draftSuffix}`, (write) => {
    for (const ranges of tasks) write(`${JSON.stringify(ranges)}\n`)
  })
}

/** Validates the output path (option `out=`) up front, so that a job does not fail only when it writes its result. */
function checkOutput(out: string | null): void {
  if (out === null) throw new Error('the job needs an output file, such as out=result.txt')
  if (out.endsWith('/'))
    throw new Error(`out=${out} names a folder, but the result is one file. Use a file name, such as out=${out}result.txt`)
  if (Buffer.byteLength(basename(out)) > MAX_NAME_BYTES)
    throw new Error(`the file name in out= is longer than ${MAX_NAME_BYTES} bytes: use a shorter name`)
  const folder = dirname(out)
  if (!pathExists(`${folder}/.`)) throw new Error(`the folder ${folder} does not exist: create it, or change out=${out}`)
  try {
    accessSync(folder, constants.W_OK | constants.X_OK)
  } catch (error) {
    throw new Error(`out=${out} cannot be written: ${systemReasonOf(error)}`)
  }
  if (pathExists(out)) throw new Error(`${out} already exists: delete it, or give another name as out=`)
}

/** Returns an input range that covers the whole file. */
function wholeRange(path: string): InputRange {
  using file = openFile(path, 'r')
  const buffer = Buffer.allocUnsafe(HEAD_BYTES)
  const head = buffer.subarray(0, readSync(file.fd, buffer))
  return [path, 0, fstatSync(file.fd).size, isGzip(head) ? 'gzip' : encodingOf(head)]
}

function groupIntoSplits(inputs: readonly InputRange[], taskBytes: number): InputRange[][] {
  const tasks: InputRange[][] = []
  let remainingBytes = 0
  for (const [path, , size, format] of inputs)
    for (let from = 0; from < size;) {
      if (remainingBytes <= 0) {
        tasks.push([])
        remainingBytes = taskBytes
      }
      const end = from + remainingBytes
      const to = format === 'gzip' || end >= size ? size : withPathInErrors(path, () => nextLineStart(path, end, size, format))
      tasks.at(-1)?.push([path, from, to, format])
      remainingBytes -= to - from
      from = to
    }
  return tasks
}

export function rangesOf(folders: JobFolders, request: string, number: number): readonly InputRange[] {
  let count = 0
  for (const line of readFileLines(planFile(folders, request))) if (++count === number) return JSON.parse(line) as readonly InputRange[]
  throw new Error(`the plan of the job has no map task ${number}`)
}
