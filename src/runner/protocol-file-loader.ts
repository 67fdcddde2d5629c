/** Loads the protocol files and on-demand modes that labs name. The parser is synchronous, so a lab is reparsed once they are loaded. */

import { resolve } from 'node:path'
import { type LabContext, type LabParseResult, outlineLab, parseLab } from '../language/lab-file/lab-file-parser.ts'
import { DEFAULT_MODE } from '../modes/default-mode.ts'
import { loadMode, ModeLoadError } from '../modes/load-mode.ts'
import { isModePath, isProtocolPath, listedNameOf } from '../modes/mode-path.ts'
import type { Mode } from '../protocol/mode.ts'
import { appFileOfLab } from './app-file.ts'
import { labFolderOf } from './lab-folder.ts'

export interface ParsedWithProtocols {
  readonly parsed: LabParseResult
  readonly protocols: readonly Mode[]
  /** Whether a protocol file was not loaded, so that the lab can only be listed. */
  readonly isOutline?: true
}

export class LabProtocols {
  /** Caches each loaded protocol, or its error, by absolute path or mode name, so that a protocol used by many labs is compiled once. */
  readonly #loaded = new Map<string, Mode | string>()
  readonly #replacement: string | undefined
  readonly #runsCode: boolean

  /** `replacement` is a file that stands in for every protocol file that a lab names. Without `runsCode`, no protocol file is loaded. */
  constructor(replacement: string | undefined, { runsCode }: { readonly runsCode: boolean }) {
    this.#runsCode = runsCode
    this.#replacement = replacement
  }

  async parseLab(text: string, file: string, context: LabContext): Promise<ParsedWithProtocols> {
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
      return named.getOrInsertComputed(real, () => (isTaken ? { ...found, name: written } : found))
    }
    const withFiles = { ...context, protocolAt, appFileAt: (path: string) => appFileOfLab(file, path) }
    const parsed = parseLab(text, file, withFiles)
    if (wanted.size > 0) {
      for (const path of wanted) this.#loaded.set(path, await this.#load(path))
      return this.parseLab(text, file, context)
    }
    const hasStandIn = !this.#runsCode && [...named.keys()].some(isProtocolPath)
    const outline = hasStandIn ? outlineLab(text, file, withFiles) : null
    const protocols = [...named.values()]
    return outline === null ? { parsed, protocols } : { parsed: { ok: true, lab: outline }, protocols, isOutline: true }
  }

  async #load(path: string): Promise<Mode | string> {
    if (!this.#runsCode && isProtocolPath(path)) return standInFor(path)
    return loadMode(path).catch((error) => (error instanceof ModeLoadError ? error.message : Promise.reject(error)))
  }
}

/** The parser needs a mode. An outline uses only its name and its path. */
async function standInFor(path: string): Promise<Mode> {
  return { ...(await loadMode(DEFAULT_MODE)), name: listedNameOf(path), source: { path, compiled: '' } }
}
