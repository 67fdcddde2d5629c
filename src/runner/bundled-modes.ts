/** Loads the modes that come with Splitbrain but are loaded only when named. Nothing here can load a user's file or start a program. */

import { type LabContext, parseLab } from '../language/lab-file/lab-file-parser.ts'
import { loadMode } from '../modes/load-mode.ts'
import { findModeEntry } from '../modes/mode-table.ts'
import type { Mode } from '../protocol/mode.ts'

/** Passes over every name that is not that of a bundled mode. */
export function loadBundledModes(names: readonly string[]): Promise<readonly Mode[]> {
  const bundled = [...new Set(names)].filter((name) => findModeEntry(name)?.kind === 'bundled')
  return Promise.all(bundled.map((name) => loadMode(name)))
}

export function withModes(context: LabContext, modes: readonly Mode[] = []): LabContext {
  return { ...context, modes: [...context.modes, ...modes] }
}

/** Loads the bundled modes that a lab names and that `context` lacks. */
export async function bundledModesIn(text: string, file: string, context: LabContext): Promise<readonly Mode[]> {
  const missing: string[] = []
  const protocolAt = (name: string): string => {
    missing.push(name)
    return `${name} is not loaded yet`
  }
  parseLab(text, file, { ...context, protocolAt })
  const modes = await loadBundledModes(missing)
  if (modes.length === 0) return []
  // The blocks are parsed only once the front matter's mode is known, and a `reset` in them may name another.
  return [...modes, ...(await bundledModesIn(text, file, withModes(context, modes)))]
}
