/** The `module` and `require` that a file sees. */
import { dirname } from 'node:path'
import { packagePath } from '../../package.ts'

/** The main program, for `require.main` and `process.argv`. It is Splitbrain, so that no file of the user or of a package takes itself for it. */
export const MAIN_FILE = packagePath('bin/splitbrain.js')

export type Require = ((specifier: string) => unknown) & {
  resolve(specifier: string): string
  readonly cache: RequireCache
  readonly main: CommonJsModule
}

/** A class, so that `freezeShared` leaves a module alone if a user's variable holds it. */
export class CommonJsModule {
  readonly id: string
  readonly path: string
  readonly filename: string
  exports: unknown
  loaded = false
  readonly children: CommonJsModule[] = []
  readonly paths: string[] = []
  readonly parent: CommonJsModule | null
  readonly require: (specifier: string) => unknown

  constructor(filename: string, exports: object, parent: CommonJsModule | null, require: (specifier: string) => unknown) {
    this.id = parent === null ? '.' : filename
    this.path = dirname(filename)
    this.filename = filename
    this.exports = exports
    this.parent = parent
    this.require = require
    parent?.children.push(this)
  }
}

/** `require.cache`, by path. Code may delete an entry to run a file again, or put its own in the place of a file. A class for the same reason. */
export class RequireCache {
  [path: string]: CommonJsModule | undefined
}
