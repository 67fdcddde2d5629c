// Converts esbuild's split output to CommonJS, because esbuild can split only ES modules. Its own conversion reads every import through a
// getter; this one binds imports to constants, so a variable that is reassigned (`export let`) must not cross a chunk boundary.
import { Script } from 'node:vm'

const NAMED_IMPORT = /\bimport\s*(\{[^}]*\})\s*from\s*("[^"]+")/g
const DEFAULT_IMPORT = /\bimport\s*(?:\*\s*as\s+|\s)([\w$]+)\s+from\s*("node:[^"]+")/g
const BARE_IMPORT = /\bimport\s*("\.\/[^"]+");/g
const DYNAMIC_IMPORT = /\bimport\(("\.\/[^"]+")\)/g
const EXPORTS = /\bexport\s*(\{[^}]*\});/g

/** Keeps every line in its place, so that source maps stay valid. Throws if module syntax remains. */
export function toCommonJs(code, filename) {
  const converted = code
    .replace(NAMED_IMPORT, (_, names, path) => `const ${names.replaceAll(' as ', ':')}=require(${path})`)
    .replace(DEFAULT_IMPORT, 'const $1=require($2)')
    .replace(BARE_IMPORT, 'require($1);')
    .replace(DYNAMIC_IMPORT, 'Promise.resolve().then(()=>require($1))')
    .replace(EXPORTS, (_, names) => `module.exports=${names.replace(/([\w$]+) as ([\w$]+)/g, '$2:$1')};`)
  new Script(converted, { filename })
  return converted
}
