/** Runs a compiled protocol's files, and turns the default export into a `Mode`. */
import { basename, dirname } from 'node:path'
import { compileFunction } from 'node:vm'
import type { Mode, ModeSource } from '../../../protocol/mode.ts'
import type { Protocol } from '../../../protocol/public/types.ts'
import { messageOf } from '../../../util/error-message.ts'
import { displayPath } from '../../../util/io/user-files.ts'
import { toMode } from '../mode.ts'
import { toProgram } from '../program.ts'
import type { CompiledProtocol } from './compiled-protocol.ts'
import { ModeLoadError } from './load-error.ts'
import { loadPackage } from './packages.ts'

/** Rejects with ModeLoadError. */
export function evaluateMode(source: ModeSource): Promise<Mode> {
  const { name, reservedNames }: CompiledProtocol = JSON.parse(source.compiled)
  return evaluateExports(source, (found) => {
    const exported = found as (Protocol & { readonly default?: Protocol }) | null
    const definition = exported?.default ?? exported
    if (definition?.kind !== 'protocol') throw new Error('the file exports no protocol. End it with: export default p.define({ roles: … })')
    const program = toProgram(definition, name)
    // Tables by mode name would take the protocol for the built-in one.
    return { ...toMode(reservedNames.includes(program.name) ? { ...program, name: basename(source.path) } : program), source }
  })
}

/** Runs the files, and passes the exports of the first one to `use`. Rejects with ModeLoadError. */
export async function evaluateExports<T>(source: ModeSource, use: (exported: unknown) => T): Promise<T> {
  const { modules }: CompiledProtocol = JSON.parse(source.compiled)
  const packages = new Map<string, unknown>()
  for (const [path, { imports }] of Object.entries(modules))
    for (const one of imports) if (one.path === undefined) packages.set(`${path}\0${one.specifier}`, await loadPackage(path, one))
  const started = new Map<string, { exports: unknown }>()
  const run = (path: string): unknown => {
    const known = started.get(path)
    if (known !== undefined) return known.exports
    const module = { exports: {} }
    started.set(path, module)
    const { code = '', imports = [] } = modules[path] ?? {}
    const require = (specifier: string): unknown => {
      const file = imports.find((one) => one.specifier === specifier)?.path
      return file === undefined ? packages.get(`${path}\0${specifier}`) : run(file)
    }
    const scope = { module, exports: module.exports, require, __filename: path, __dirname: dirname(path) }
    compileFunction(`{${code}\n}`, Object.keys(scope), { filename: path })(...Object.values(scope))
    return module.exports
  }
  try {
    return use(run(source.path))
  } catch (error) {
    throw new ModeLoadError(`${displayPath(source.path)}: ${messageOf(error)}`, { cause: error })
  }
}
