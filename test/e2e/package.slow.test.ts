/**
 * Tests the package as a user gets it: packed, installed into a fresh project, and run from there. The release workflow names its own packed
 * file in `SPLITBRAIN_PACKAGE`.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { execa } from 'execa'
import { beforeAll, describe, expect, it } from 'vitest'
import { loadSimulatedMode } from '../../src/modes/load-simulation.ts'
import { packageVersion } from '../../src/package.ts'
import { SourceIndex } from '../../src/sim/schedule/source-index.ts'
import { freshFolder, ROOT } from './built-cli-runner.ts'

const state = freshFolder()
/** Runs a command. If it fails, the promise rejects with the command's output. */
const run = execa({ stripFinalNewline: false, env: { XDG_STATE_HOME: state, NODE_OPTIONS: '' } })
const TSC = join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc')
let project = ''

beforeAll(async () => {
  const folder = freshFolder()
  const given = process.env.SPLITBRAIN_PACKAGE
  if (given === undefined) await run('npm', ['pack', '--ignore-scripts', '--pack-destination', folder], { cwd: ROOT })
  const packed = given === undefined ? readdirSync(folder).map((name) => join(folder, name)) : [resolve(given)]
  // A folder name with the awkward characters that real users have in their paths.
  project = join(folder, "Übung #1 (50%20) 'a'")
  mkdirSync(project)
  writeFileSync(join(project, 'package.json'), '{"private":true,"type":"module"}')
  await run('npm', ['install', '--offline', '--no-audit', '--no-fund', ...packed], { cwd: project })
})

it('npx runs the command, which finds its programs and its labs', async () => {
  const { stdout } = await run('npx', ['--no-install', 'splitbrain', 'run', 'smoke', '--patience', '4'], { cwd: project })
  expect(stdout).toMatch(/linearizable: valid/)
})

it('has the version of package.json', async () => {
  const { stdout } = await run('npx', ['--no-install', 'splitbrain', '--version'], { cwd: project })
  expect(stdout).toBe(`${packageVersion()}\n`)
})

it('compiles and simulates a protocol from its template', async () => {
  const cli = (line: string) => run('npx', ['--no-install', 'splitbrain', ...line.split(' ')], { cwd: project })
  await cli('new --protocol mine.ts')
  await cli('sim --mode ./mine.ts --seeds 1..2 --jobs 1 --json sim.json')
  expect(JSON.parse(readFileSync(join(project, 'sim.json'), 'utf8'))).toMatchObject({ valid: 2, version: packageVersion() })
})

it('the command writes its code cache into the state folder', async () => {
  await run(process.execPath, ['node_modules/splitbrain/bin/splitbrain.js', '--version'], { cwd: project })
  expect(readdirSync(join(state, 'splitbrain', 'code-cache'), { recursive: true })).toContainEqual(
    expect.stringMatching(/chunk-cli\.cjs\.bin$/),
  )
})

it("the debugger shows the source of a built-in mode's handler", async () => {
  const { stdout } = await run(process.execPath, ['node_modules/splitbrain/bin/splitbrain.js', 'debug'], {
    cwd: project,
    input: 'fire n1\nsource\n',
  })
  expect(stdout).toMatch(/^> +\d+ +export function campaign\(/m)
})

it.each(['raft', 'dynamo', 'primary', 'sharded', 'jobs'])(
  'contains each file in which the debugger finds a handler of %s',
  async (name) => {
    const { folders = [], handlers = {} } = (await loadSimulatedMode(name)).simulation.steps ?? {}
    const index = SourceIndex.of(folders)
    const named = Object.values(handlers).flatMap((byInput) => Object.values(byInput))
    const keys = [...named, ...index.keys.filter((key) => /^(timer|serve) /.test(key))]
    const files = new Set(keys.map((key) => index.find(key)?.source.replace(/:\d+$/, '') ?? key))
    expect(files.size).toBeGreaterThan(5)
    expect([...files].filter((file) => !existsSync(join(project, 'node_modules', 'splitbrain', file)))).toEqual([])
  },
)

it('has a licence notice for the package of each bundled file', () => {
  const read = (name) => readFileSync(join(project, 'node_modules/splitbrain/dist', name), 'utf8')
  const packageOf = (path) => {
    const file = join(ROOT, path, 'package.json')
    const { name, version } = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {}
    return name && version ? `${name} ${version}` : packageOf(dirname(path))
  }
  const bundled = new Set(JSON.parse(read('bundled-files.json')).map(packageOf))
  expect([...bundled]).toContainEqual(expect.stringMatching(/^chalk /))
  expect(new Set(read('THIRD-PARTY.txt').match(/^\S+ \d+\.\d+\.\S+(?= \()/gm))).toEqual(bundled)
})

it('contains exactly one build', () => {
  const installed = readdirSync(join(project, 'node_modules', 'splitbrain', 'dist'))
  expect(installed.filter((name) => name.startsWith('build-'))).toHaveLength(1)
})

it('the example program runs unmodified', async () => {
  writeFileSync(join(project, 'example.js'), readFileSync(join(ROOT, 'examples/from-a-program.mjs')))
  const { stdout } = await run(process.execPath, ['example.js'], { cwd: project })
  expect(stdout).toBe('valid\n')
})

describe('its types compile in a strict project', () => {
  const own =
    "import { LabFailure, openLab } from 'splitbrain'\nexport const why = (error: unknown) => (error instanceof LabFailure ? error.actual : '')\nawait using lab = await openLab({ nodes: 3 })\nexport const { value } = await lab.do('get city')\n"
  const signal = `${own}const stop = new AbortController()\nawait openLab({ signal: stop.signal })\n`
  const numbers = [
    "import { assertProtocol, openLab } from 'splitbrain'",
    "import type { Faults } from 'splitbrain/protocol'",
    "await openLab({ mode: 'dynamo', settings: { w: 2, versions: 'lww' } })",
    "await assertProtocol('./mine.ts', { settings: { batchSize: 2 } })",
    'export const faults: Faults = { settings: { batchSize: 2 } }',
  ].join('\n')

  const protocolSettings = `
    import { type Me, protocol } from 'splitbrain/protocol'
    const plain = protocol()
    const beating = plain.role({}, { start: (me) => me.after('beat', me.settings.heartbeatMs), timers: { beat() {} } })
    plain.define({ roles: { n1: beating }, settings: { heartbeatMs: 50 }, validate: (nodes, { w }) => (w > nodes ? 'w' : null) })

    const settings = { heartbeatMs: 50, isEager: true, lease: { default: 900, kind: 'duration' }, reads: { default: 'local' } } as const
    const typed = protocol<never, typeof settings>()
    const stop = (me: Me<never>) => me.cancel('beat')
    const server = typed.role({}, {
      timers: { stop },
      start(me) {
        const values: [number, boolean, number, string] = [me.settings.heartbeatMs, me.settings.isEager, me.settings.lease, me.settings.reads]
        if (me.settings.heartbeatMs === 80) me.emit('changed', { values })
        // @ts-expect-error
        me.after('stop', me.settings.reads)
        // @ts-expect-error
        me.after('stop', me.settings.heartbeat)
      },
    })
    // @ts-expect-error
    typed.objectRole({}, { create: (me) => me.settings.lease.length })
    export default typed.define({ roles: { n1: server }, settings, validate: (_, { lease }) => lease.toFixed() })`

  it.each([
    ['with the settings of a protocol', protocolSettings, { lib: ['es2022'], types: [] }],
    ['with numbers as settings', numbers, { lib: ['es2022'], types: [] }],
    ['with ES2022 alone', own, { lib: ['es2022'], types: [] }],
    ['with the types of a browser', signal, { lib: ['esnext', 'dom'], types: [] }],
    ['with the types of Node', signal, { lib: ['es2022'], types: ['node'], typeRoots: [join(ROOT, 'node_modules', '@types')] }],
  ])('%s', async (_, source, options) => {
    writeFileSync(join(project, 'use.ts'), source)
    const compilerOptions = {
      strict: true,
      exactOptionalPropertyTypes: true,
      skipLibCheck: false,
      noEmit: true,
      target: 'es2022',
      module: 'nodenext',
    }
    writeFileSync(
      join(project, 'tsconfig.json'),
      JSON.stringify({ compilerOptions: { ...compilerOptions, ...options }, files: ['use.ts'] }),
    )
    // On type errors tsc exits non-zero, which rejects. Catch that, so that the assertion shows the compiler's output.
    const { stdout } = await run(TSC, ['-p', project]).catch((error: { readonly stdout: string }) => error)
    expect(stdout).toBe('')
  })
})
