/** Loads the functions of a job: built-in ones, or those in a file of the user's. */
import { statSync } from 'node:fs'
import { extname, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { builtIn, findBuiltIn } from '../../modes/mapreduce/functions.ts'
import { explain, whereThrown } from './locate.ts'
import { shownPath } from './user-files.ts'

/** A user's functions may return anything; `calls.ts` checks what they return. */
export interface UserFunctions {
  map(line: string): unknown
  reduce(key: string, values: unknown[]): unknown
}

type Exports = Partial<UserFunctions> & { readonly default?: Partial<UserFunctions> | null }

const ENDINGS = ['.ts', '.mts', '.js', '.mjs', '.cjs']

/** Throws an Error whose message says what is wrong with the file. The thread has registered `import-hooks.ts` for it. */
export async function loadFunctions(name: string): Promise<UserFunctions> {
  const known = findBuiltIn(name)
  if (known !== undefined) return known
  const path = resolve(name)
  const usage = `a job is ${builtIn.join(', ')} or a .ts or .js file with map and reduce`
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) throw new Error(`there is no file ${name}; ${usage}`)
  if (![...ENDINGS, ''].includes(extname(path))) throw new Error(`${name} is not JavaScript or TypeScript; ${usage}`)
  const exported = await import(pathToFileURL(path).href).then(
    (module: Exports) => module,
    (error: unknown) => {
      throw new Error(`${shownPath(path)} cannot be loaded: ${explain(error, whereThrown(error))}`)
    },
  )
  // `export default { map, reduce }` and `module.exports = { map, reduce }` both arrive as the default export.
  const functions = typeof exported.default?.map === 'function' && exported.reduce === undefined ? exported.default : exported
  for (const word of ['map', 'reduce'] as const)
    if (typeof functions[word] !== 'function') throw new Error(`${name} exports no function ${word}: write "export function ${word}"`)
  return functions as UserFunctions
}
