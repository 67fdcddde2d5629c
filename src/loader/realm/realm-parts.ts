/** What a realm's globals and modules are made from. */
import type { SeededGlobals } from '../seeded-globals.ts'
import type { EventLoop } from './event-loop.ts'
import type { Global } from './foreign-values.ts'

export interface RealmParts {
  readonly global: Global
  readonly loop: EventLoop
  readonly seeded: SeededGlobals
  readonly console: object
  require(parent: string, specifier: string): unknown
  createRequire(parent: string): object
}
