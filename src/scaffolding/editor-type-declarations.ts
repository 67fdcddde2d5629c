/** Gives an editor the types of `splitbrain/protocol` in a folder where the package is not installed. */
import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, resolve } from 'node:path'
import { packagePath } from '../package.ts'
import { writeNewFile } from './create-without-overwrite.ts'

const DECLARATIONS = 'splitbrain-protocol.d.ts'

/** Returns the source line that points editors to the type declarations without a tsconfig.json. Empty if the package provides them. */
export function referenceLine(folder: string): string {
  return isInstalled(folder) ? '' : `/// <reference path="./${DECLARATIONS}" />\n`
}

/** Writes the type declarations of `splitbrain/protocol` into the folder if it lacks them. Returns the lines to print. */
export function provideDeclarations(folder: string): string[] {
  const file = join(folder, DECLARATIONS)
  if (isInstalled(folder)) return []
  if (existsSync(file)) return [`your editor takes the types from ${file}, which already exists`]
  // Strip the `declare` keywords, which are an error inside a `declare module` block.
  const types = readFileSync(packagePath('dist/protocol.d.ts'), 'utf8').replaceAll('export declare ', 'export ')
  writeNewFile(file, `declare module 'splitbrain/protocol' {\n${types.replace(/^(?=.)/gm, '  ')}}\n`)
  return [`wrote ${file} to give your editor the type declarations, because splitbrain is not installed in that folder`]
}

function isInstalled(folder: string): boolean {
  try {
    createRequire(resolve(folder, DECLARATIONS)).resolve('splitbrain/protocol')
    return true
  } catch {
    return false
  }
}
