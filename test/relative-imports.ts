/** A Vite plugin that resolves a relative import of a TypeScript file at once. Vite's own resolver costs seconds over all imports. */
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Plugin } from 'vitest/config'

export const relativeImports: Plugin = {
  name: 'relative-imports',
  resolveId: {
    order: 'pre',
    filter: { id: /^\.\.?\/.*\.tsx?$/ },
    handler(id, importer) {
      const path = importer && join(dirname(importer), id)
      return path && existsSync(path) ? path : null
    },
  },
}
