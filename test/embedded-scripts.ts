/** A Vite plugin that gives an import with the suffix `?script` the same text as the build does. */
import type { Plugin } from 'vitest/config'
import { SCRIPT_SUFFIX, scriptModule } from '../src/build/embedded-scripts.mjs'

export const embeddedScripts: Plugin = {
  name: 'embedded-scripts',
  enforce: 'pre',
  configureVitest({ defineCacheKeyGenerator }) {
    // The key of Vitest's cache does not cover the files that a script imports, so scripts are not cached.
    defineCacheKeyGenerator(({ id }) => (id.endsWith(SCRIPT_SUFFIX) ? false : undefined))
  },
  async load(id) {
    if (!id.endsWith(SCRIPT_SUFFIX)) return null
    const { contents, watchFiles } = await scriptModule(id.slice(0, -SCRIPT_SUFFIX.length))
    for (const file of watchFiles) this.addWatchFile(file)
    return contents
  },
}
