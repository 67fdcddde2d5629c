/** Reads the YAML file that describes a user's own service. It runs nothing. */

import { statSync } from 'node:fs'
import { basename, extname, resolve } from 'node:path'
import { ModeLoadError } from '../protocol/mode-load-error.ts'
import { messageOf } from '../util/error-message.ts'
import { readBounded } from '../util/io/bounded-read.ts'
import { noteInputFile } from '../util/io/input-files.ts'
import { decodeText } from '../util/io/text-decoding.ts'
import { displayPath, withPathInErrors } from '../util/io/user-script-files.ts'

const MAX_SERVICE_FILE_BYTES = 64 * 1024

export interface ServiceFile {
  /** The absolute path. */
  readonly path: string
  /** The file's name without its folder and extension. */
  readonly stem: string
  readonly text: string
}

/** Reads the file, whose path is relative to `baseDir`. Throws ModeLoadError. */
export function readServiceFile(file: string, baseDir: string): ServiceFile {
  const path = resolve(baseDir, file)
  const shownPath = displayPath(path)
  noteInputFile(path)
  try {
    const stats = withPathInErrors(path, () => statSync(path, { throwIfNoEntry: false }))
    if (stats?.isFile() !== true)
      throw new Error(`there is no service file ${shownPath}. To create one, run: splitbrain new --service FILE.yaml`)
    if (stats.size > MAX_SERVICE_FILE_BYTES)
      throw new Error(
        `${shownPath} is too large: the limit for a service file is 64 KiB. Keep long texts in other files, and copy them in the "init" step`,
      )
    const text = withPathInErrors(path, () => decodeText(readBounded(path, MAX_SERVICE_FILE_BYTES)))
    return { path, stem: basename(path, extname(path)), text }
  } catch (error) {
    throw new ModeLoadError(messageOf(error))
  }
}
