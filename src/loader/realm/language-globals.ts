/** Completes a realm's globals with those that depend on its own classes and clock. */
import type { SeededGlobals } from '../seeded-globals.ts'
import type { Global } from './foreign-values.ts'
import { structuredCloneIn } from './local-values.ts'

export function installLanguageGlobals(global: Global, seeded: SeededGlobals): void {
  // Where V8 lacks these symbols, Node defines them only in its main context.
  for (const name of ['dispose', 'asyncDispose'] as const)
    if (global.Symbol[name] === undefined) Object.defineProperty(global.Symbol, name, { value: Symbol[name] })
  Object.assign(global, seeded.classes, { structuredClone: structuredCloneIn(global) })
}
