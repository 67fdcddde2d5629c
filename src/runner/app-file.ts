/** Reads the file of `run --app-file` or of a lab's `app-file`, which describes an application with the keys of a lab's `app`. */

import { statSync } from 'node:fs'
import { dirname, relative, resolve } from 'node:path'
import { readApp } from '../application/app-yaml.ts'
import type { SettingChange } from '../language/command-ast.ts'
import { TextDecodingError } from '../util/io/text-decoding.ts'
import { UsageError } from '../util/usage-error.ts'
import { readYaml, YamlFileError } from '../util/yaml-reader.ts'
import { labFolderOf } from './lab-folder.ts'
import { pathKindOf } from './markdown-files.ts'
import { readTextFile } from './text-file.ts'

const MAX_BYTES = 100_000

/** Returns the application's settings. Its working directory starts at the file's folder. Throws UsageError. */
export function readAppFile(file: string): SettingChange[] {
  if (pathKindOf(file) !== 'file') throw new UsageError(`there is no file ${file} that describes the application`)
  if (statSync(file).size > MAX_BYTES) throw new UsageError(`${file} is too large for the description of an application: at most 100 kB`)
  try {
    const root = readYaml(readTextFile(file).replace(/^\uFEFF/, ''))
    if (!root.hasKeys) root.fail('the file needs lines like "start: npm start" and "write: POST /orders/{id}"')
    const settings = readApp(root)
    const withDir = { ...settings, 'app-dir': resolve(dirname(file), settings['app-dir'] ?? '.') }
    return Object.entries(withDir).map(([name, value]) => ({ name, value }))
  } catch (error) {
    if (error instanceof YamlFileError) throw new UsageError(`${file}:${error.line}: ${error.message}`)
    if (error instanceof TextDecodingError) throw new UsageError(error.in(file))
    const { code } = error as NodeJS.ErrnoException
    throw code === undefined ? error : new UsageError(`cannot read ${file}: ${code}`)
  }
}

/** Returns the settings in the file that a lab names, or the mistake. */
export function appFileOfLab(lab: string, path: string): SettingChange[] | string {
  try {
    return readAppFile(relative('', resolve(labFolderOf(lab), path)))
  } catch (error) {
    if (error instanceof UsageError) return error.message
    throw error
  }
}
