// Implements `import text from './file.ts?script'`, for code that runs in a vm context or in a worker thread that has no file.
// The text is one expression, which runs the file with all that it imports, and evaluates to the file's default export.
import { join, resolve } from 'node:path'
import { build } from 'esbuild'

export const SCRIPT_SUFFIX = '?script'
const ROOT = join(import.meta.dirname, '../..')

/** The files in all scripts so far, relative to the project root. The licence notices need them. */
export const embeddedFiles = new Set()

const keepRequireCalls = {
  name: 'keep-require-calls',
  setup({ onResolve }) {
    onResolve({ filter: /^node:/ }, ({ kind }) => (kind === 'require-call' ? { external: true } : null))
  },
}

/** Returns a module whose default export is the script of a file, and the paths of the files in that script. */
export async function scriptModule(path) {
  const { outputFiles, metafile } = await build({
    stdin: { contents: `import main from ${JSON.stringify(path)}; $exported = main`, resolveDir: ROOT },
    absWorkingDir: ROOT,
    bundle: true,
    // An import of one of Node's modules must fail the build. A call of `require` is left to whoever runs the script.
    plugins: [keepRequireCalls],
    platform: 'neutral',
    mainFields: ['module', 'main'],
    target: 'node26',
    // Any further minifying would change the names of functions, and a timer is named after its callback.
    minifyWhitespace: true,
    legalComments: 'none',
    metafile: true,
    write: false,
  })
  const files = Object.keys(metafile.inputs).filter((file) => file !== '<stdin>')
  for (const file of files) embeddedFiles.add(file)
  const script = `(()=>{'use strict';let $exported;${outputFiles[0].text}return $exported})()`
  return { contents: `export default ${JSON.stringify(script)}`, watchFiles: files.map((file) => resolve(ROOT, file)) }
}

/** The plugin for esbuild, which itself separates the suffix from the path. */
export const embedScripts = {
  name: 'embed-scripts',
  setup({ onLoad }) {
    onLoad({ filter: /\.[jt]s$/ }, ({ path, suffix }) => (suffix === SCRIPT_SUFFIX ? scriptModule(path) : null))
  },
}
