import { build } from 'esbuild'
import { expect, it } from 'vitest'
import { embedScripts } from '../../src/build/embedded-scripts.mjs'

/** The modules that are loaded, in this order, before the screen draws its first frame. */
const LOADED = ['src/cli/main.ts', 'src/modes/core-modes.ts', 'src/tui/session/interactive-session.ts']

/** Returns `entries` and all files that they import statically. Files loaded by dynamic `import()` are excluded. */
async function loadedWith(entries: readonly string[]): Promise<readonly string[]> {
  const { metafile } = await build({
    entryPoints: [...entries],
    bundle: true,
    plugins: [embedScripts],
    splitting: true,
    format: 'esm',
    platform: 'node',
    packages: 'external',
    metafile: true,
    write: false,
    outdir: 'unused',
  })
  const found = new Set(entries)
  for (const file of found) {
    for (const { path, kind } of metafile.inputs[file]?.imports ?? []) if (kind !== 'dynamic-import') found.add(path)
  }
  return [...found]
}

it('the first frame does not wait for the lab, its checks, its file format or execa', async () => {
  const loaded = await loadedWith(LOADED)
  expect(loaded).toContain('src/tui/screen/lab-screen-controller.ts')
  const late =
    /^src\/(?:cluster|markdown)\/|^src\/(?:check\/registry|lab\/lab|lab\/lab-files|lab\/language\/parse)\.ts$|^(?:execa|markdown-it|yaml)(?:\/|$)/
  expect(loaded.filter((file) => late.test(file))).toEqual([])
})
