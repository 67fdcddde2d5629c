// Bundles the product with esbuild. Entry points share their code as chunks, and each loads only the chunks that it needs.
// `--dev` makes a build for debugging: not minified, and with source maps.
import { spawnSync } from 'node:child_process'
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { build } from 'esbuild'
import { buildBrowserLab } from './browser-lab.mjs'
import { forBrowsers } from './browser-options.mjs'
import { convertChunks } from './commonjs-chunks.mjs'
import { embeddedFiles, embedScripts } from './embedded-scripts.mjs'
import { mendInk } from './ink-patches.mjs'
import { draftFolder, publish } from './install-build.mjs'
import { licenceNotices } from './licence-notices.mjs'
import { buildRunViewer } from './run-viewer.mjs'

// All paths below are relative to the project root.
process.chdir(join(import.meta.dirname, '../..'))

const dev = process.argv.includes('--dev')
const startedAt = new Date()

/** Patches for the dashboard's old dependencies: a dynamic require in blessed, and the deprecated `new Buffer`. */
const mendBlessed = {
  name: 'mend-blessed',
  setup({ onLoad }) {
    onLoad({ filter: /blessed[/\\]lib[/\\]widget\.js$/ }, ({ path }) => {
      const text = readFileSync(path, 'utf8')
      const named = "require('./widgets/' + file)"
      if (!text.includes(named)) throw new Error(`${path} has changed: it does not hold ${named}`)
      return { contents: text.replace(named, "require('./widgets/' + file + '.js')"), loader: 'js' }
    })
    onLoad({ filter: /(?:drawille-blessed-contrib[/\\]index|ansi-term[/\\]index|gpmclient)\.js$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8').replaceAll('new Buffer(', 'Buffer.alloc('),
      loader: 'js',
    }))
  },
}

/**
 * Stand-ins for the dependencies of markdown-it that would delay every command that reads a lab. HTML entities (`&auml;`) stay text, and
 * addresses are neither detected nor normalised.
 */
const MARKDOWN_STAND_INS = {
  entities: 'export const decodeHTMLStrict = String',
  'linkify-it': 'export class LinkifyIt {}',
  'punycode.js': 'export default {}',
}
const lighterMarkdown = {
  name: 'lighter-markdown',
  setup({ onLoad, onResolve }) {
    onResolve({ filter: /^(entities|linkify-it|punycode\.js)$/ }, ({ path }) => ({ path, namespace: 'lighter-markdown' }))
    onLoad({ filter: /.*/, namespace: 'lighter-markdown' }, ({ path }) => ({ contents: MARKDOWN_STAND_INS[path] }))
  },
}

const common = {
  absWorkingDir: process.cwd(),
  bundle: true,
  platform: 'node',
  target: 'node26',
  format: 'esm',
  // Our identifiers are not minified, to keep stack traces readable. Minifying with `keepNames` would slow down every closure creation,
  // by a third of a node's CPU time in total.
  minifyWhitespace: !dev,
  minifySyntax: !dev,
  sourcemap: dev,
  metafile: true,
  legalComments: 'none',
  jsx: 'automatic',
  plugins: [embedScripts, mendInk, lighterMarkdown],
  define: { 'process.env.NODE_ENV': '"production"' },
  logLevel: 'warning',
}

const programs = {
  api: 'src/api.ts',
  labs: 'src/api/lab-thread-main.ts',
  protocol: 'src/protocol/public/index.ts',
  simulated: 'src/simulated-lab/thread-main.ts',
  'check-file': 'src/checkers/history-files/subprocess-main.ts',
  report: 'src/report/page/render-worker.ts',
  sim: 'src/cli/seed-worker.ts',
  'sim-process': 'src/api/sim-process-main.ts',
  tasks: 'src/modes/jobs/task-runner/task-thread.ts',
  'task-process': 'src/modes/jobs/task-runner/task-process.ts',
  stage: 'src/marking/programs/stage-main.ts',
  challenge: 'src/cli/maelstrom/glomers-main.ts',
  marking: 'src/marking/runs/runner-main.ts',
  bench: 'src/bench/relay/relay-and-ping-workers.ts',
  bare: 'src/bench/baseline/baseline-main.ts',
  puts: 'src/bench/kv-load/client-worker.ts',
  etcd: 'src/bench/etcd/etcd-client-worker.ts',
}

/** The threads of a lab. A simulated computer starts them too, and it can run only CommonJS. */
const threadPrograms = { load: 'src/drivers/machine/load/worker.ts', check: 'src/checkers/checker-worker.ts' }
/** The chunks that a simulated computer knows by name: the one that it starts from, and the one that it replaces. */
const namedChunks = { guest: 'src/simulated-lab/guest.ts', execa: 'execa' }

const RELAY = 'src/network/udp/relay-worker.ts'

/**
 * A simulated computer runs a program's entry file anew for each process or thread, and V8 then optimises its code anew. These entries
 * move the relay into shared chunks, which are loaded once.
 */
const sharedOnSimulatedComputer = { relay: RELAY, 'relay-core': 'src/network/udp/relay.ts' }

const machineModes = readdirSync('src/modes').filter((mode) => existsSync(`src/modes/${mode}/process-main.ts`))
const nodePrograms = {
  ...Object.fromEntries(machineModes.map((mode) => [`node-${mode}`, `src/modes/${mode}/process-main.ts`])),
  'node-custom': 'src/user-protocol/process-main.ts',
}

/** Leaves out the modes and simulations that the table of modes imports dynamically. */
const withoutOtherModes = {
  name: 'without-other-modes',
  setup({ onResolve }) {
    onResolve({ filter: /\/(?:mode|simulation)\.ts$/ }, ({ kind }) =>
      kind === 'dynamic-import' ? { path: 'not-bundled', external: true } : null,
    )
  },
}

/** Marks Node's built-in modules as free of side effects, so that unused imports of them are dropped. */
const usedBuiltins = {
  name: 'used-builtins',
  setup({ onResolve }) {
    onResolve({ filter: /^node:/ }, ({ path }) => ({ path, external: true, sideEffects: false }))
  },
}

/** Builds programs that share lazily loaded chunks, and converts all files but the `esmEntries` to CommonJS. */
async function buildInChunks(options, esmEntries) {
  // For a .js file Node would search each parent folder for a package.json.
  const result = await build({ ...common, splitting: true, outExtension: { '.js': '.mjs' }, ...options })
  const files = Object.keys(result.metafile.outputs).filter((file) => file.endsWith('.mjs'))
  convertChunks(files, (file) => esmEntries.includes(basename(file, '.mjs')))
  return result
}

/**
 * Runs in a node process before its first chunk. V8 rejects every code cache, even that of Node's built-in modules, while a flag differs from its
 * default. If the mode sets the flag (see src/drivers/machine/launcher.ts), the heap has already been sized by it, and keeps its size.
 */
const RESET_HEAP_FLAG = 'require("node:v8").setFlagsFromString("--max-semi-space-size=0");'

/** Returns the entry file of a node process. It is CommonJS, like all its chunks, which spares the start of the ES module loader. */
const nodeEntry = (name) => `const load=require("./chunk-loader.cjs");${RESET_HEAP_FLAG}load("./chunk-${name}.cjs")\n`

/** Writes the code cache of an installed build. A build works without it, so a failure is only a warning. */
function writeCodeCache(folder) {
  // V8 accepts a cache only under the flags that it was made with, so a process without any flags makes it.
  const args = ['-e', 'require(process.argv[1]).writeBuiltCache()', resolve(folder, 'chunk-loader.cjs')]
  const { status } = spawnSync(process.execPath, args, { stdio: 'inherit', env: { ...process.env, NODE_OPTIONS: '' } })
  if (status !== 0) console.warn('The code cache was not written. Splitbrain works without it, but starts more slowly.')
}

/** Joins a folder's files of types, without the statements by which they import and re-export one another. */
function joinDeclarations(folder) {
  const files = readdirSync(folder).filter((name) => name.endsWith('types.ts'))
  const text = files.map((name) => readFileSync(`${folder}/${name}`, 'utf8')).join('\n')
  return text.replace(/^(?:import type \{[^}]*\}|export type \*) from '.*'\n/gm, '')
}

/** The command line and the node processes are chunks, which their entry files load from the code cache. */
const chunkPrograms = Object.fromEntries(
  Object.entries({ cli: 'src/cli/main.ts', ...nodePrograms, ...threadPrograms, ...namedChunks, ...sharedOnSimulatedComputer }).map(
    ([name, path]) => [`chunk-${name}`, path],
  ),
)
const draft = draftFolder('dist')
const results = await Promise.all([
  buildInChunks(
    {
      entryPoints: { ...programs, ...chunkPrograms },
      outdir: draft,
      chunkNames: 'chunk-[hash]',
      plugins: [...common.plugins, usedBuiltins],
    },
    Object.keys(programs),
  ),
  build({ ...common, entryPoints: ['src/build/chunk-loader.cjs'], outfile: `${draft}/chunk-loader.cjs`, format: 'cjs' }),
  // The last TypeScript compiler that is written in JavaScript. It is a file of its own, which only a cache miss loads.
  build({
    ...common,
    entryPoints: { typescript: '@typescript/typescript6' },
    outdir: draft,
    format: 'cjs',
    outExtension: { '.js': '.cjs' },
    sourcemap: false,
    external: ['source-map-support'],
  }),
  // The relay is on the critical path of a lab's start, so it is one CommonJS file.
  buildInChunks({ entryPoints: { relay: RELAY }, outdir: draft, plugins: [usedBuiltins] }, []),
  build({
    ...common,
    entryPoints: { top: 'src/dashboard/main.ts' },
    outdir: `${draft}/top`,
    format: 'cjs',
    outExtension: { '.js': '.cjs' },
    plugins: [embedScripts, mendBlessed, withoutOtherModes],
    external: ['term.js', 'pty.js'],
  }),
  build({
    ...common,
    ...forBrowsers,
    entryPoints: ['src/report/page/browser/main.ts'],
    outfile: `${draft}/page-script.mjs`,
    format: 'iife',
  }),
  buildRunViewer({ common, folder: draft }),
  buildBrowserLab({
    common: { ...common, plugins: [...common.plugins, usedBuiltins] },
    programs: { ...nodePrograms, ...threadPrograms, ...namedChunks, relay: RELAY },
    folder: draft,
  }),
])
copyFileSync('src/build/cli-entry.cjs', `${draft}/cli.cjs`)
for (const name of Object.keys(nodePrograms)) writeFileSync(`${draft}/${name}.cjs`, nodeEntry(name))
for (const name of Object.keys(threadPrograms))
  writeFileSync(`${draft}/${name}.cjs`, `require("./chunk-loader.cjs")("./chunk-${name}.cjs")\n`)
// Blessed looks for its terminfo files in `../usr`, relative to its code.
mkdirSync(`${draft}/usr`)
for (const name of ['xterm', 'xterm-256color']) copyFileSync(`node_modules/blessed/usr/${name}`, `${draft}/usr/${name}`)
// The type declarations of each entry point are a single file without imports.
copyFileSync('src/api-types.ts', `${draft}/api.d.ts`)
writeFileSync(`${draft}/protocol.d.ts`, joinDeclarations('src/protocol/public'))
const inputs = new Set([...results.flat().flatMap(({ metafile }) => Object.keys(metafile.inputs)), ...embeddedFiles])
const thirdPartyFiles = [...inputs].filter((file) => file.includes('node_modules/')).sort()
writeFileSync(`${draft}/THIRD-PARTY.txt`, licenceNotices(thirdPartyFiles))
// An audit needs this list to tell whether an advisory concerns a file in the bundles.
writeFileSync(`${draft}/bundled-files.json`, `${JSON.stringify(thirdPartyFiles, null, 2)}\n`)
const folder = publish({
  dist: 'dist',
  draft,
  entries: [
    ...Object.keys(programs).map((name) => `${name}.mjs`),
    ...Object.keys({ ...nodePrograms, ...threadPrograms }).map((name) => `${name}.cjs`),
    'cli.cjs',
    'relay.cjs',
    'typescript.cjs',
    'top/top.cjs',
  ],
  copies: [
    'api.d.ts',
    'protocol.d.ts',
    'THIRD-PARTY.txt',
    'bundled-files.json',
    'page-script.mjs',
    'run-viewer.json',
    'page-worker.js.gz',
    'page-shell.json.gz',
  ],
  // Rebuilding on every save would fill the disk within a day.
  keptMs: dev ? 15 * 60_000 : undefined,
})
// The tests rebuild if a source is newer than this file. With the start as its time, a source that was saved during the build counts too.
utimesSync('dist/THIRD-PARTY.txt', startedAt, startedAt)
if (!dev) writeCodeCache(folder)
