/** Tests what pages, templates and messages say about installing the package, which no registry has. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { packageVersion } from '../../src/package.ts'

/** Its own tests show that it suggests `npx` only inside the project that holds the running program. */
const COMMAND_HINT = 'src/util/io/command-hint.ts'

const texts = ['bin', 'docs', 'examples', 'exercises', 'failovers', 'labs', 'src']
  .flatMap((folder) => readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name)))
  .filter((file) => /\.(md|tsx?|[cm]?js|ya?ml|txt|py|sh|svg)$/.test(file) && !file.includes('/node_modules/') && file !== COMMAND_HINT)
  .concat('README.md', 'CONTRIBUTING.md')
  .map((file) => ({ file, text: readFileSync(file, 'utf8') }))

const FETCHING = /\b(?:npx|bunx|dlx|npm (?:exec|x|i|install|add)|(?:pnpm|yarn|bun) add)((?: -[\w-]+)*) splitbrain(?![\w/-])/g
const LOCAL_INSTALL = /npm install --save-dev \S*splitbrain-[\d.]+\.tgz/

/** Returns the commands that would ask a registry for the name. Plain `npx` does not, once the page has installed the packed file. */
function fetchingCommandsIn(text: string): string[] {
  const isLocal = ([command, flags]: RegExpExecArray, before: string): boolean =>
    flags === ' --no-install' || (command === 'npx splitbrain' && LOCAL_INSTALL.test(before))
  return [...text.matchAll(FETCHING)].filter((match) => !isLocal(match, text.slice(0, match.index))).map(([command]) => command)
}

test('nothing suggests a command that fetches the package by its name', () => {
  expect(texts.flatMap(({ file, text }) => fetchingCommandsIn(text).map((command) => `${file}: ${command}`))).toEqual([])
})

test.each([
  ['Type `npx splitbrain run smoke`.', 1],
  ['npx -y splitbrain@latest', 1],
  ['npm install --save-dev splitbrain', 1],
  ['pnpm dlx splitbrain', 1],
  ['npx splitbrain\nnpm install --save-dev ./splitbrain-1.0.0.tgz\nnpx splitbrain', 1],
  ['npx --no-install splitbrain', 0],
])('finds such a command in %j', (text, count) => expect(fetchingCommandsIn(text)).toHaveLength(count))

test('the name of the packed file and the lock file have the version of package.json', () => {
  const named = texts.flatMap(({ file, text }) => [...text.matchAll(/splitbrain-(\d\S*?)\.tgz/g)].map(([, version]) => ({ file, version })))
  expect(named.length).toBeGreaterThan(0)
  expect(named.filter(({ version }) => version !== packageVersion())).toEqual([])
  expect(JSON.parse(readFileSync('package-lock.json', 'utf8')).version).toBe(packageVersion())
})
