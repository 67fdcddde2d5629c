/** One task over files, from its first byte to its last. */
import { mkdirSync, rmSync } from 'node:fs'
import type { Order, Terms } from '../../modes/mapreduce/messages.ts'
import { encodeResult, resultLine } from '../../modes/mapreduce/values.ts'
import { reduceKey } from './calls.ts'
import { cut } from './cut.ts'
import { type Folders, outputDraft, overflowFile, resultFile, takenFile } from './files.ts'
import { valuesByKey } from './key-values.ts'
import { mapTask } from './map-task.ts'
import { loadFunctions, type UserFunctions } from './own-functions.ts'
import { mergedGroups } from './sorted-groups.ts'
import { writeWhole } from './whole-lines.ts'

export interface FileTask {
  readonly terms: Terms
  readonly order: Order
  readonly folders: Folders
}

/** Returns what the coordinator keeps of the task. Throws an Error that says why it cannot be done. */
export async function doTask(task: FileTask, load = loadFunctions): Promise<string | null> {
  const { terms, order, folders } = task
  const ownName = `part-${order.attempt}`
  for (const folder of [folders.own, folders.shared]) mkdirSync(folder, { recursive: true })
  switch (order.kind) {
    case 'cut':
      // A mistake in the file of functions should show before any work is done.
      await load(terms.functions)
      return String(await cut(terms, folders, ownName))
    case 'map':
      return String(await mapTask(task, await load(terms.functions)))
    case 'reduce':
      return String(await reduceTask(task, await load(terms.functions), ownName))
    case 'join':
      return String(await joinTask(task, ownName))
  }
}

/** Returns how many keys there are. */
async function reduceTask({ terms, order, folders }: FileTask, functions: UserFunctions, ownName: string): Promise<number> {
  const files = order.sources.map((_, map) => takenFile(folders, order.attempt, map))
  const path = resultFile(folders, terms.request, order.number)
  const keys = await writeWhole(path, `${path}.${ownName}`, async (write) => {
    for (const [key, values] of valuesByKey(mergedGroups(files), overflowFile(folders, order.attempt)))
      write(`${JSON.stringify([key, [await reduceKey(functions, key, values, encodeResult)]])}\n`)
  })
  for (const file of files) rmSync(file)
  return keys
}

/** Merges all results into the output, sorted by key. Returns how many keys there are. */
function joinTask({ terms, folders }: FileTask, ownName: string): Promise<number> {
  const { request, reducers } = terms
  const out = terms.out ?? ''
  // The results stay until the job is over: this worker may die before the coordinator hears that the task is done.
  const results = Array.from({ length: reducers }, (_, i) => resultFile(folders, request, i + 1))
  const produce = (write: (line: string) => void): void => {
    for (const { key, values } of mergedGroups(results)) write(resultLine(key, values[0] as string))
  }
  return writeWhole(out, outputDraft(request, out, ownName), produce, true)
}
