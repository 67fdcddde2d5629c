/** Loads the protocol files and on-demand modes that labs name. The parser is synchronous, so a lab is reparsed once they are loaded. */

import { resolve } from 'node:path'
import { loadMode, ModeLoadError } from '../../modes/load-mode.ts'
import { isModePath } from '../../modes/mode-path.ts'
import type { Mode } from '../../protocol/mode.ts'
import { type LabContext, type LabParseResult, parseLab } from '../language/lab-file/lab-file-parser.ts'
import { labFolderOf } from './lab-folder.ts'

export class LabProtocols {
  /** Caches each loaded protocol, or its error, by absolute path or mode name, so that a protocol used by many labs is compiled once. */
  readonly #loaded = new Map<string, Mode | string>()
  readonly #replacement: string | undefined

  /** `replacement` is a file that stands in for every protocol file that a lab names. */
  constructor(replacement?: string) {
    this.#replacement = replacement
  }

  async parseLab(text: string, file: string, context: LabContext): Promise<{ parsed: LabParseResult; protocols: readonly Mode[] }> {
    const wanted = new Set<string>()
    const named = new Map<string, Mode>()
    const protocolAt = (written: string): Mode | string => {
      const path = isModePath(written) ? resolve(this.#replacement ?? resolve(labFolderOf(file), written)) : written
      const found = this.#loaded.get(path)
      if (found === undefined) wanted.add(path)
      if (typeof found !== 'object') return found ?? `${written} is not loaded yet`
      const real = found.source?.path ?? path
      // Results are listed by mode name, so if two protocol files use the same name, the later one is named by its path instead.
      const isTaken = [...named.values()].some(({ name }) => name === found.name)
      const mode = named.get(real) ?? (isTaken ? { ...found, name: written } : found)
      named.set(real, mode)
      return mode
    }
    const parsed = parseLab(text, file, { ...context, protocolAt })
    if (wanted.size === 0) return { parsed, protocols: [...named.values()] }
    for (const path of wanted)
      this.#loaded.set(
        path,
        await loadMode(path).catch((error) => (error instanceof ModeLoadError ? error.message : Promise.reject(error))),
      )
    return this.parseLab(text, file, context)
  }
}
