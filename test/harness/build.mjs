// Builds the product unless `dist/` is current. `npm run test:one` and `all.mjs` run this first, so that no test meets an old build.
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'

const builtMs = statSync('dist/THIRD-PARTY.txt', { throwIfNoEntry: false })?.mtimeMs ?? 0
// The time of a folder shows that one of its files was deleted.
const sources = ['.', ...readdirSync('src', { recursive: true })].map((name) => join('src', name))
const isCurrent = ['package.json', 'package-lock.json', ...sources].every((path) => statSync(path).mtimeMs < builtMs)
if (!isCurrent) await import('../../src/build/build.mjs')
