/** Loads a mode, in any thread or process: a built-in mode by its name, or a user's protocol or service by its file. */

import { isMachineMode, type MachineMode, needsMachinesMessage } from '../protocol/machine-mode.ts'
import type { Mode, ModeSource } from '../protocol/mode.ts'
import type { ModeHandle } from '../protocol/mode-handle.ts'
import { ModeLoadError } from '../protocol/mode-load-error.ts'
import { displayPath } from '../util/io/user-script-files.ts'
import { isModePath, isServicePath } from './mode-path.ts'
import { findModeEntry, MODE_NAMES, modeTable } from './mode-table.ts'

export { ModeLoadError }

/**
 * The names that a user's file cannot give its mode. A bundled protocol's name is allowed: students write their own `chord.ts`, and copy
 * ours to change them.
 */
const RESERVED_NAMES: readonly string[] = modeTable.filter(({ kind }) => kind !== 'bundled').map(({ name }) => name)

/** Loads a mode, or rejects with ModeLoadError. A path is relative to `baseDir`, and its file is read afresh on each call. */
export async function loadMode(nameOrPath: ModeHandle, baseDir = '.'): Promise<Mode> {
  if (typeof nameOrPath !== 'string') {
    if (isServicePath(nameOrPath.path)) return (await import('./service/service-mode.ts')).serviceMode(nameOrPath)
    return (await import('../loader/evaluate-mode.ts')).evaluateMode(nameOrPath)
  }
  if (isServicePath(nameOrPath)) return loadMode(await compileService(nameOrPath, baseDir))
  if (isModePath(nameOrPath)) {
    const { compileProtocol, warnOnce } = await import('../loader/compile-with-imports.ts')
    const { evaluateMode } = await import('../loader/evaluate-mode.ts')
    return evaluateMode(compileProtocol(nameOrPath, baseDir, RESERVED_NAMES), { note: warnOnce })
  }
  const entry = findModeEntry(nameOrPath)
  if (entry?.kind === 'bundled') return (await import('../loader/load-bundled.ts')).loadBundled(entry.name, await entry.load())
  const mode = entry?.kind === 'external' ? await entry.load() : (await import('./core-modes.ts')).findMode(nameOrPath)
  if (mode === null) throw new ModeLoadError(`unknown mode ${nameOrPath}; available: ${MODE_NAMES.join(', ')}`)
  return mode
}

async function compileService(file: string, baseDir: string): Promise<ModeSource> {
  const [{ readServiceFile }, { parseServiceFile }, { YamlFileError }] = await Promise.all([
    import('../loader/read-service-file.ts'),
    import('./service/service-file-parser.ts'),
    import('../util/yaml-reader.ts'),
  ])
  const { path, stem, text } = readServiceFile(file, baseDir)
  try {
    return { path, compiled: JSON.stringify(parseServiceFile(text, { defaultName: stem, reservedNames: RESERVED_NAMES })) }
  } catch (error) {
    throw error instanceof YamlFileError ? new ModeLoadError(`${displayPath(path)}:${error.line}: ${error.message}`) : error
  }
}

/** Returns the exports of a protocol's companion file, such as an exercise's rules. Rejects with ModeLoadError. */
export async function loadExports(path: string): Promise<unknown> {
  const { compileProtocol } = await import('../loader/compile-with-imports.ts')
  return (await import('../loader/evaluate-mode.ts')).evaluateExports(compileProtocol(path, '.', []))
}

/** Returns the `--mode` argument for this mode, not shell-quoted: its name, or its path relative to the working directory. */
export function modeArgument({ name, source }: Pick<Mode, 'name' | 'source'>): string {
  return source === undefined ? name : displayPath(source.path).replace(/^(?!\/)/, './')
}

/** Returns the mode if its nodes are state machines. Otherwise throws ModeLoadError, saying that `feature` needs them. */
export function requireMachineMode(mode: Mode, feature: string): MachineMode {
  if (!isMachineMode(mode)) throw new ModeLoadError(needsMachinesMessage(mode, feature))
  return mode
}
