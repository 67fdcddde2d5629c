/** Fills the worker's files in memory with the page's lessons and the user's progress. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { progressFolder } from '../../course/lessons/progress-store.ts'
import { stateFolder } from '../../util/io/state-folder.ts'
import { PACKAGE_FOLDER } from '../pack/page-content.ts'

type Files = Readonly<Record<string, string>>

export const PROGRESS = progressFolder(stateFolder({}))

export function installFiles(ofPackage: Files, progress: Files): void {
  for (const [folder, files] of [[PACKAGE_FOLDER, ofPackage] as const, [PROGRESS, progress] as const]) {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true })
      writeFileSync(join(folder, name), text)
    }
  }
}
