/** A copy of the project in a temporary folder, in which the mutants and the tests are bundled once. The working tree is only read. */
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { build, transform } from 'esbuild'
import { embedScripts } from '../../src/build/embedded-scripts.mjs'

const PROJECT = join(import.meta.dirname, '../..')
const COPIED = ['src', 'test', 'examples', 'exercises', 'package.json', 'tsconfig.json', 'vitest.config.ts']

/** Creates the copy, which is deleted when the process exits. */
export function createSandbox() {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'splitbrain-mutation-')))
  process.on('exit', () => rmSync(root, { recursive: true, force: true, maxRetries: 5 }))
  for (const name of COPIED) cpSync(join(PROJECT, name), join(root, name), { recursive: true })
  for (const name of ['node_modules', 'docs']) symlinkSync(join(PROJECT, name), join(root, name))
  // The loader of protocols looks for its compiler in the build.
  mkdirSync(join(root, 'dist'))
  writeFileSync(join(root, 'dist/typescript.cjs'), "module.exports = require('@typescript/typescript6')")
  return root
}

/** Expands files and folders to the files whose names end in `suffix`, as sorted paths from the root. */
export function filesIn(root, paths, suffix) {
  const expand = (path) =>
    statSync(join(root, path)).isFile() ? [path] : readdirSync(join(root, path), { recursive: true }).map((name) => `${path}/${name}`)
  return paths
    .flatMap(expand)
    .filter((path) => path.endsWith(suffix))
    .sort()
}

/** Replaces Vitest's runner, and gives each bundled module the `import.meta` of its source file. */
const testEnvironment = (root) => ({
  name: 'test-environment',
  setup({ onResolve, onLoad }) {
    const shim = join(root, 'test/mutation/test-api.mjs')
    onResolve({ filter: /^vitest$/ }, ({ importer }) => (importer === shim ? { external: true } : { path: shim }))
    onLoad({ filter: /\.ts$/ }, async ({ path }) => {
      const source = readFileSync(path, 'utf8')
      if (!source.includes('import.meta')) return undefined
      const define = { 'import.meta.url': JSON.stringify(pathToFileURL(path)), 'import.meta.dirname': JSON.stringify(dirname(path)) }
      return { contents: (await transform(source, { loader: 'ts', define })).code }
    })
  },
})

/** Bundles the check process with the area's sources and tests. Returns its path, and the source files that run in the area's thread. */
export async function bundle(root, { sources, tests, thread }) {
  const importer = (path) => `${JSON.stringify(path)}: () => import('./${path}')`
  writeFileSync(
    join(root, 'checks.mjs'),
    `import { serve } from './test/mutation/check-process.mjs'
    serve({ ${sources.map(importer)} }, { ${tests.map(importer)} })`,
  )
  const common = {
    absWorkingDir: root,
    bundle: true,
    platform: 'node',
    target: 'node26',
    packages: 'external',
    alias: { 'splitbrain/protocol': './src/protocol/public/index.ts' },
    plugins: [embedScripts, testEnvironment(root)],
    logLevel: 'error',
  }
  await build({ ...common, entryPoints: ['checks.mjs'], outdir: 'bundle', format: 'esm', splitting: true })
  const built = thread && (await build({ ...common, entryPoints: [thread.entry], outfile: thread.output, format: 'cjs', metafile: true }))
  return { program: join(root, 'bundle/checks.js'), threadFiles: Object.keys(built?.metafile.inputs ?? {}) }
}
