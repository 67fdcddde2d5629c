/** Turns a bundled protocol into a `Mode`. It runs without the guards of a user's file; a test loads each one as a file too. */

import type { MachineMode } from '../protocol/machine-mode.ts'
import type { Protocol } from '../protocol/public/types.ts'
import { toMode } from '../user-protocol/mode.ts'
import { toProgram } from '../user-protocol/resolved-definition.ts'

export function loadBundled(name: string, exports: { readonly default: Protocol }): MachineMode {
  return toMode(toProgram(exports.default, name))
}
