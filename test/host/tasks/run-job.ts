/** Runs all tasks of a job over files one after the other, without a cluster. */
import { mkdirSync, mkdtempSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { cut } from '../../../src/host/tasks/cut.ts'
import { doTask, type FileTask } from '../../../src/host/tasks/do-task.ts'
import { type Folders, pieceFile, takenFile } from '../../../src/host/tasks/files.ts'
import { loadFunctions, type UserFunctions } from '../../../src/host/tasks/own-functions.ts'
import type { Order, Terms } from '../../../src/modes/mapreduce/messages.ts'

export type Files = Readonly<Record<string, string | Uint8Array>>

export function folderWith(files: Files): string {
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-tasks-'))
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), content)
  }
  return folder
}

export function foldersIn(folder: string): Folders {
  return { own: join(folder, '.tasks', 'own'), shared: join(folder, '.tasks', 'shared') }
}

export function termsIn(folder: string, changes: Partial<Terms> = {}): Terms {
  const given = { functions: 'words', files: join(folder, 'text.txt'), out: join(folder, 'result.tsv') }
  return { request: 'c0.1', reducers: 2, combine: false, ...given, ...changes }
}

export function order(kind: Order['kind'], attempt: number, number = 1, maps = 0): Order {
  return { kind, attempt, number, before: 0, lines: null, sources: Array.from({ length: maps }, () => [1, 'n1'] as const) }
}

export interface JobOptions extends Partial<Terms> {
  /** In place of those that `functions` names. */
  readonly own?: UserFunctions
  /** The size of a map task. */
  readonly taskBytes?: number
  readonly run?: (task: FileTask) => Promise<unknown>
}

/** Returns the text of the output. */
export async function runJob(folder: string, { own, taskBytes, run, ...changes }: JobOptions = {}): Promise<string> {
  const [terms, folders] = [termsIn(folder, changes), foldersIn(folder)]
  const perform = run ?? ((task) => doTask(task, own === undefined ? loadFunctions : async () => own))
  const step = (next: Order): Promise<unknown> => perform({ terms, folders, order: next })
  let maps = Number(await step(order('cut', 1)))
  if (taskBytes !== undefined) maps = await cut(terms, folders, 'again', taskBytes)
  for (let map = 1; map <= maps; map++) await step(order('map', 10 + map, map))
  for (let number = 1; number <= terms.reducers; number++) {
    for (let map = 0; map < maps; map++) renameSync(pieceFile(folders, 11 + map, number - 1), takenFile(folders, 900 + number, map))
    await step(order('reduce', 900 + number, number, maps))
  }
  await step(order('join', 999))
  return readFileSync(terms.out ?? '', 'utf8')
}
