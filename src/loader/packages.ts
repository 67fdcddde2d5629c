/** Loads with Node the packages that have no compiled form: Node's own modules, and a package that fails with the deterministic globals. */
import { Module } from 'node:module'
import { dirname } from 'node:path'
import { ModeLoadError } from '../protocol/mode-load-error.ts'
import { messageOf } from '../util/error-message.ts'
import { displayPath } from '../util/io/user-script-files.ts'
import { API_SPECIFIER, type ModuleImport } from './compiled-protocol.ts'
import { IMPORTED_BY_NODE } from './modules/namespace.ts'

/** Returns the package as `require` would give it to compiled code. Rejects with ModeLoadError. */
export async function loadPackage(parent: string, { specifier, line, kind }: ModuleImport): Promise<object> {
  const at = `${displayPath(parent)}:${line}`
  if (/^splitbrain(?:\/|$)/.test(specifier)) throw new ModeLoadError(`${at}: import from '${API_SPECIFIER}', not from '${specifier}'`)
  const required = async (): Promise<object> => Module.createRequire(parent)(specifier)
  const imported = async (): Promise<object> => toCommonJs(await importFrom(parent, specifier))
  // A package may support only `require` or only `import`, so try the other if the first fails.
  const [first, second] = kind === 'require' ? [required, imported] : [imported, required]
  return first().catch((error: NodeJS.ErrnoException) =>
    second().catch(() => {
      const [reason = ''] = messageOf(error).split('\n')
      const name = /^(?:@[^/]+\/)?[^/]*/.exec(specifier)?.[0]
      const isMissing = error?.code?.endsWith('MODULE_NOT_FOUND') && [name, specifier].some((one) => reason.includes(`'${one}'`))
      const install = `is not installed. Run npm install ${name} in ${displayPath(dirname(parent))}, or write ./${specifier} for a file of yours`
      throw new ModeLoadError(`${at}: the package ${specifier} ${isMissing ? install : `cannot be loaded: ${reason}`}`)
    }),
  )
}

type Namespace = { readonly default?: { readonly __esModule?: boolean } }

/** Imports a package as if from the file `parent`. Uses a stub module, because Node's API for this is experimental and prints a warning. */
function importFrom(parent: string, specifier: string): Promise<Namespace> {
  const module = new Module(parent) as Module & { _compile(code: string, file: string, format: string): void }
  module._compile('module.exports = (name) => import(name)', `${parent}.cjs`, 'commonjs')
  return module.exports(specifier)
}

function toCommonJs(namespace: Namespace): object {
  if (namespace.default?.__esModule === true) return namespace.default
  // Merge in the default export's members, because Node does not detect every named export of a CommonJS package.
  const members = { ...(typeof namespace.default !== 'string' && namespace.default), ...namespace }
  return Object.defineProperties(members, { __esModule: { value: true }, [IMPORTED_BY_NODE]: { value: true } })
}
