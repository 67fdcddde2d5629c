/** Creates the files of `splitbrain new`, and never overwrites one. */

import { writeFileAtomically } from '../util/io/atomic-write.ts'
import { EnvironmentFailure } from '../util/io/environment-errors.ts'
import { UsageError } from '../util/usage-error.ts'

export function writeNewFile(file: string, content: string | Uint8Array): void {
  try {
    writeFileAtomically(file, content, { mustBeNew: true })
  } catch (error) {
    const { cause } = error as EnvironmentFailure
    const code = cause instanceof Error && 'code' in cause ? String(cause.code) : String(cause)
    if (code === 'EEXIST') throw new UsageError(`${file} already exists`)
    const advice = code === 'ENOENT' ? '. Create its folder first' : ''
    throw new EnvironmentFailure(`${file} cannot be written: ${code}${advice}`, cause)
  }
}
