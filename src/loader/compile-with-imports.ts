/** Reads and compiles a protocol's file and the files that it imports. It runs none of them. */
import { realpathSync } from 'node:fs'
import { basename, extname, resolve } from 'node:path'
import type { ModeSource } from '../protocol/mode.ts'
import { ModeLoadError } from '../protocol/mode-load-error.ts'
import { displayPath, importCandidates } from '../util/io/user-script-files.ts'
import { perComputer } from '../util/per-computer.ts'
import type { CompiledProtocol } from './compiled-protocol.ts'
import { ModuleGraph, SCRIPT } from './compiler/module-graph.ts'
import { isFile } from './compiler/project-files.ts'

/** Compiles a protocol's file and all files and packages that it imports. Throws ModeLoadError. */
export function compileProtocol(file: string, baseDir: string, reservedNames: readonly string[]): ModeSource {
  const given = resolve(baseDir, file)
  const shown = displayPath(given)
  if (!isFile(given)) {
    const meant = [...importCandidates(given), ...importCandidates(resolve(given, 'protocol'))].find(isFile)
    const hint = meant === undefined ? 'To create one, run: splitbrain new --protocol FILE.ts' : `Did you mean ${displayPath(meant)}?`
    throw new ModeLoadError(`there is no protocol file ${shown}. ${hint}`)
  }
  if (!SCRIPT.test(given))
    throw new ModeLoadError(`${shown} is not a protocol: give a file that ends in .ts or .js, or a service file that ends in .yaml`)
  const path = realpathSync(given)
  const tables = { modules: {}, packages: {} }
  const graph = new ModuleGraph(path, tables)
  graph.addEntry()
  const compiled: CompiledProtocol = { name: basename(given, extname(given)), reservedNames, ...tables, notes: graph.project.notes }
  return { path, compiled: JSON.stringify(compiled) }
}

const warnings = perComputer(() => ({ given: new Set<string>() }))

/** For the thread that compiles a protocol. Its workers and node processes get the compiled code, and would repeat each warning. */
export function warnOnce(text: string): void {
  if (!warnings.given.has(text)) process.emitWarning(text, { type: 'SplitbrainWarning' })
  warnings.given.add(text)
}
