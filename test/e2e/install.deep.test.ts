/**
 * Runs the commands of docs/getting-started/install.md with npm 11 and npm 12, outside the checkout. It fetches both, and the packages that
 * the build needs, from the configured registry.
 */
import { once } from 'node:events'
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { delimiter, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { execa } from 'execa'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import { packageVersion } from '../../src/package.ts'
import { describeWith } from '../needs.ts'
import { freshFolder, ROOT } from './built-cli-runner.ts'

const LONG = { timeout: 600_000 }
const PAGE = readFileSync(join(ROOT, 'docs/getting-started/install.md'), 'utf8')
const PACKED = `splitbrain-${packageVersion()}.tgz`
/** How the page's command for each way starts, and how a user then calls the program. */
const WAYS = {
  global: { start: 'npm install --global', call: '&& "$npm_config_prefix/bin/splitbrain"' },
  project: { start: 'npm install --save-dev', call: '&& npx --no-install splitbrain' },
  npx: { start: 'npx', call: '' },
}
type Way = keyof typeof WAYS
const ALL_WAYS = Object.keys(WAYS) as Way[]

const npms = freshFolder()
const clone = freshFolder()
const gitSource = `git+${pathToFileURL(clone)}`

/** Returns the page's command for a way and a source, without its comment. */
function documented(way: Way, source: string): string {
  const lines = PAGE.split('\n').filter((line) => line.startsWith(`${WAYS[way].start} `) && line.includes(source))
  expect(lines).toHaveLength(1)
  return lines[0].replace(/ +#.*/, '')
}

/** Returns a user who has this version of npm, an empty project, and a global prefix of their own. */
function newUser(version: number, settings = {}) {
  const [project, prefix] = [freshFolder(), freshFolder()]
  writeFileSync(join(project, 'package.json'), '{"private":true}')
  mkdirSync(join(prefix, 'lib'))
  const env = {
    // `npm test` exports the settings of its own run.
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_(?!config_(registry|cafile)$)/.test(name))),
    PATH: [join(npms, `bin${version}`), process.env.PATH].join(delimiter),
    NODE_OPTIONS: '',
    XDG_STATE_HOME: freshFolder(),
    npm_config_prefix: prefix,
    npm_config_cache: join(npms, 'cache'),
    npm_config_prefer_offline: 'true',
    npm_config_yes: 'true',
    ...settings,
  }
  return { project, prefix, run: execa({ shell: true, cwd: project, env, extendEnv: false, reject: false, all: true }) }
}

async function expectToWork({ run }: ReturnType<typeof newUser>, way: Way, command: string): Promise<void> {
  const { exitCode, stdout, all } = await run(`${command} ${WAYS[way].call} run smoke --simulated`)
  expect([exitCode, stdout], all).toEqual([0, expect.stringContaining('linearizable: valid')])
}

describeWith('git', 'installing', () => {
  beforeAll(async () => {
    await execa`npm install --prefix ${npms} --no-audit --no-fund --no-bin-links npm11@npm:npm@11 npm12@npm:npm@12`
    for (const version of [11, 12]) {
      mkdirSync(join(npms, `bin${version}`))
      for (const name of ['npm', 'npx']) {
        const program = join(npms, `node_modules/npm${version}/bin/${name}-cli.js`)
        symlinkSync(program, join(npms, `bin${version}`, name))
      }
      expect((await newUser(version).run('npm --version')).stdout).toMatch(new RegExp(`^${version}\\.`))
    }
    // The repository has the files of the checkout, with the changes that are not committed yet.
    const { stdout } = await execa({ cwd: ROOT })`git ls-files -z --cached --others --exclude-standard -- :!test`
    for (const file of stdout.split('\0').filter((name) => name !== '' && existsSync(join(ROOT, name))))
      cpSync(join(ROOT, file), join(clone, file))
    const git = execa({ cwd: clone })
    await git`git init --quiet`
    await git`git add --all`
    await git`git -c user.name=test -c user.email=test@localhost -c commit.gpgsign=false commit --quiet --message copy`
  }, LONG.timeout)

  // Each of these builds the product. npm 12 refuses more than npm 11, whose only difficulty is the global install.
  test.each([[11, 'global'] as const, ...ALL_WAYS.map((way) => [12, way] as const)])(
    'from git with npm %i: %s',
    LONG,
    async (version, way) => {
      const user = newUser(version)
      await expectToWork(user, way, documented(way, 'git+ADDRESS').replace('git+ADDRESS', gitSource))
      const installed = [user.project, user.prefix].flatMap((folder) => readdirSync(folder, { recursive: true, encoding: 'utf8' }))
      expect(installed.filter((file) => /\.node$|node_modules\/esbuild/.test(file))).toEqual([])
    },
  )

  test('with scripts switched off, the advice leads to a packed file, which works in every way', LONG, async () => {
    const withoutScripts = (version: number) => newUser(version, { npm_config_ignore_scripts: 'true' })
    const first = withoutScripts(12)
    const unbuilt = await first.run(`${documented('project', 'git+ADDRESS').replace('git+ADDRESS', gitSource)} ${WAYS.project.call}`)
    expect(unbuilt.exitCode, unbuilt.all).toBe(3)
    const [, advice] = /dist\/ is missing.*"(.+)"/.exec(unbuilt.stderr) ?? []
    expect(PAGE).toContain(advice)
    const packing = await first.run({ cwd: clone })(advice)
    expect(packing.exitCode, packing.all).toBe(0)
    const file = join(clone, PACKED)
    await expectToWork(first, 'project', documented('project', PACKED).replace(`./${PACKED}`, file))

    const server = createServer((_, response) => response.end(readFileSync(file))).listen(0, '127.0.0.1')
    onTestFinished(() => void server.close())
    await once(server, 'listening')
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/${PACKED}`
    const [allowRemote] = /--allow-remote=\w+/.exec(PAGE) ?? []
    for (const version of [11, 12])
      for (const way of ALL_WAYS) {
        const { start } = WAYS[way]
        const command = documented(way, PACKED)
        await expectToWork(withoutScripts(version), way, command.replace(`./${PACKED}`, file))
        await expectToWork(newUser(version), way, command.replace(`./${PACKED}`, url).replace(start, `${start} ${allowRemote}`))
      }
  })
})
