// Bundles the lab for browsers: the worker's code, and the page's script and style. `splitbrain page` puts them into one HTML file.
// They are stored gzipped, which keeps the package small.
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { gzipSync } from 'node:zlib'
import { build } from 'esbuild'
import { forBrowsers } from './browser-options.mjs'
import { convertChunks } from './commonjs-chunks.mjs'
import { licenceNotices } from './licence-notices.mjs'

const SOURCE = 'src/browser-lab'
/** The globals that a simulated computer replaces. The worker fails at its start if one is missing here. */
const HIDDEN_GLOBALS = [
  ...['setTimeout', 'setInterval', 'setImmediate', 'clearTimeout', 'clearInterval', 'clearImmediate', 'queueMicrotask'],
  ...['Date', 'performance', 'process', 'Atomics'],
]
/**
 * The code that runs real servers, Maelstrom nodes, users' files and the simulator. `run/page-rules.ts` refuses all that would load it.
 * The modes of real servers stay, because a lesson may name one as its second mode.
 */
const LEFT_OUT = new RegExp(
  [
    'modes/service/',
    'drivers/(?:servers|maelstrom)/',
    'maelstrom/live-',
    'loader/(?:compile-with-imports|evaluate-mode|read-service-file)',
    'task-runner/worker-io',
    'load-schedule|schedule-suite|/sim/simulation\\.ts',
  ].join('|'),
)
const REFUSAL = "throw new Error('the page has no files and runs no programs')"
/** A simulated computer replaces execa's chunk, so only its name matters. The node program for users' files imports `evaluateMode`. */
const STUBS = {
  execa: `export function execa() { ${REFUSAL} }`,
  static: `export function evaluateMode() { ${REFUSAL} }`,
  dynamic: `${REFUSAL}; export {}`,
}
const SUBSTITUTES = [
  [/^yoga-layout$/, { path: resolve(SOURCE, 'substitutes/yoga-layout.ts') }],
  [/\/io\/ed25519-signatures\.ts$/, { path: resolve(SOURCE, 'substitutes/ed25519-signatures.ts') }],
  // The page's content security policy forbids `new Function`, which the usual build tries.
  [/^msgpackr\/(?:un)?pack$/, { path: resolve('node_modules/msgpackr/dist/index-no-eval.cjs') }],
  // `runtime/start.ts` supplies these.
  [/\/built-chunks\.ts$/, { path: 'page:chunks', external: true }],
  [/^(?:assert|events|module)$/, { external: true }],
]

const forWorker = {
  name: 'for-worker',
  setup({ onResolve, onLoad }) {
    for (const [filter, result] of SUBSTITUTES) onResolve({ filter }, ({ path }) => ({ path, ...result }))
    onResolve({ filter: /^execa$|^\.\.?\// }, ({ path, resolveDir, kind, importer }) => {
      const isOptional = kind === 'dynamic-import' || importer.endsWith('process-main.ts')
      if (path !== 'execa' && !(isOptional && LEFT_OUT.test(join(resolveDir, path)))) return null
      return { path: path === 'execa' ? 'execa' : kind === 'dynamic-import' ? 'dynamic' : 'static', namespace: 'left-out' }
    })
    onLoad({ filter: /.*/, namespace: 'left-out' }, ({ path }) => ({ contents: STUBS[path] }))
    // Ink's development mode has top-level awaits, which a chunk cannot hold.
    onLoad({ filter: /ink[/\\]build[/\\]reconciler\.js$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8').replace("await import('./devtools.js')", 'null').replace('await loadPackageJson()', 'null'),
    }))
  },
}

/** Returns the worker's code: each chunk as a function, followed by the code that loads them. */
async function buildWorker(options, programs, folder) {
  const outdir = join(folder, 'worker-chunks')
  const entries = Object.entries({ ...programs, session: `${SOURCE}/worker/main.ts` }).map(([name, path]) => [`chunk-${name}`, path])
  const results = await Promise.all([
    build({ ...options, entryPoints: [`${SOURCE}/runtime/start.ts`], format: 'iife', write: false, plugins: [] }),
    build({
      ...options,
      ...{ entryPoints: Object.fromEntries(entries), outdir, splitting: true, chunkNames: '[hash]', outExtension: { '.js': '.mjs' } },
      plugins: [forWorker, ...options.plugins],
    }),
  ])
  convertChunks(Object.keys(results[1].metafile.outputs), () => false)
  const chunks = readdirSync(outdir).map((name) => {
    if (!name.endsWith('.cjs')) throw new Error(`the page's chunk ${name} has a top-level await`)
    return `"${name}"(module,require,{${HIDDEN_GLOBALS}}){return function(){${readFileSync(join(outdir, name), 'utf8')}\n}()}`
  })
  rmSync(outdir, { recursive: true })
  const code = `const HIDDEN_GLOBALS=${JSON.stringify(HIDDEN_GLOBALS)},CHUNKS={${chunks.join(',\n')}};${results[0].outputFiles[0].text}`
  return { code, results }
}

/** `programs` are the entries that a simulated computer starts, by name. Returns esbuild's results. */
export async function buildBrowserLab({ common, programs, folder }) {
  const options = {
    ...common,
    ...forBrowsers,
    mainFields: ['browser', 'main', 'module'],
    minifyIdentifiers: common.minifyWhitespace,
  }
  const [worker, ui] = await Promise.all([
    buildWorker(options, programs, folder),
    build({
      ...options,
      entryPoints: [`${SOURCE}/ui/main.tsx`, `${SOURCE}/ui/worker-source.ts`],
      outdir: folder,
      format: 'iife',
      jsxImportSource: 'preact',
      write: false,
    }),
  ])
  const results = [...worker.results, ui]
  const output = (ending) => ui.outputFiles.find(({ path }) => path.endsWith(ending)).text
  const notices = licenceNotices(results.flatMap(({ metafile }) => Object.keys(metafile.inputs)))
  const shell = {
    ...{ firstScript: output('worker-source.js'), script: output('main.js'), style: output('main.css') },
    notices: `Splitbrain\n\n${readFileSync('LICENSE', 'utf8')}\n${notices}`,
  }
  writeFileSync(join(folder, 'page-worker.js.gz'), gzipSync(worker.code, { level: 9 }))
  writeFileSync(join(folder, 'page-shell.json.gz'), gzipSync(JSON.stringify(shell), { level: 9 }))
  return results
}
