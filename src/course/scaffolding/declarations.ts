/** Gives an editor the types of `splitbrain/protocol` in a folder where the package is not installed. */
import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, resolve } from 'node:path'
import { packagePath } from '../../package.ts'
import { writeNewFile } from './new-file.ts'

const DECLARATIONS = 'splitbrain-protocol.d.ts'

/** Returns the line that points editors to the types without a tsconfig.json. Empty if the package already provides them. */
export function referenceLine(folder: string): string {
  return isInstalled(folder) ? '' : `/// <reference path="./${DECLARATIONS}" />\n`
}

/** Writes the declarations if the folder needs them and has none. Returns what to tell the user. */
export function provideDeclarations(folder: string): string[] {
  const file = join(folder, DECLARATIONS)
  if (isInstalled(folder)) return []
  if (existsSync(file)) return [`your editor takes the types from ${file}, which is already there`]
  // `declare` is an error inside an ambient module.
  const types = readFileSync(packagePath('dist/protocol.d.ts'), 'utf8').replaceAll('export declare ', 'export ')
  writeNewFile(file, `declare module 'splitbrain/protocol' {\n${types.replace(/^(?=.)/gm, '  ')}}\n`)
  return [`wrote ${file}, the types for your editor, since splitbrain is not installed in that folder`]
}

function isInstalled(folder: string): boolean {
  try {
    createRequire(resolve(folder, DECLARATIONS)).resolve('splitbrain/protocol')
    return true
  } catch {
    return false
  }
}
