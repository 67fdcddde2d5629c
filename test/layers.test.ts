/** Checks the imports in src/ against the layering rules. Each rule is also run on an example that breaks it. */
import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, it } from 'vitest'

/** Source texts by path below src/, such as `lab/lab.ts`. */
type Sources = Readonly<Record<string, string>>

interface Import {
  readonly from: string
  /** The imported file, relative to src/. A path outside src/ begins with `../`. */
  readonly to: string
  readonly lazy: boolean
}

/** The layers, highest first. A module may import from lower layers only, not from another module of its own layer. */
const LAYERS: readonly (readonly string[])[] = [
  ['cli', 'api'],
  ['bench', 'dashboard'],
  ['browser-lab'],
  ['simulated-lab'],
  ['tui'],
  ['scaffolding'],
  ['marking'],
  ['course', 'debugger'],
  ['chaos', 'maelstrom'],
  ['runner'],
  ['lab'],
  ['lab/results', 'lab/nemesis'],
  ['lab/commands'],
  ['lab/why', 'lab/exercised'],
  ['lab/expect'],
  ['lab/application'],
  ['lab/checks'],
  ['lab/context'],
  ['lab/session'],
  ['lab/run'],
  ['lab/attach'],
  ['language', 'explore'],
  ['drivers', 'user-protocol/process-main'],
  ['modes'],
  ['modes/*/sim', 'modes/*/process-main', 'protocol-sim'],
  ['sim', 'cluster', 'report'],
  ['verdict'],
  ['workload', 'checkers', 'events'],
  ['history', 'network'],
  ['runtime'],
  ['loader'],
  ['user-protocol'],
  ['modes/*'],
  ['models'],
  ['application', 'secrets'],
  ['protocol', 'simulated-host'],
  ['util'],
  ['package', 'api-types'],
]
const TABLE = 'modes/mode-table.ts'
/** The folders of modes/ that embed Raft: `sharded` for its replica groups and `shared` for the replicated controller. */
const BUILT_ON_RAFT = ['sharded', 'shared']
/** The folders of modes/ that build on `servers`, the common part of the modes with real servers. */
const SERVER_MODES = ['etcd', 'redis', 'postgres', 'service']
const MODE_AGNOSTIC = /^(?:sim|checkers|history|lab|language|runner|chaos|workload|runtime)\//
const PURE =
  /^(?:util\/(?!io\/)|verdict\/|protocol\/|simulated-host\/(?!clocks)|models\/|modes\/(?!jobs\/task-runner\/|\w+\/process-main\.ts)|user-protocol\/(?!process-main\.ts)|runtime\/node\/|language\/|application\/|secrets\/(?!program-output))/
const IMPURE = /\bMath\s*(?:\.|\?\.|\[\s*['"])\s*random\b|\{[^}]*\brandom\b[^}]*\}\s*=\s*Math\b|\b(?:Date|performance)\.now\(|'node:/

const sources: Sources = Object.fromEntries(
  readdirSync('src', { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.tsx?$/.test(name))
    .map((name) => [name, readFileSync(join('src', name), 'utf8')]),
)
const modeNames = Object.keys(sources).flatMap((file) => /^modes\/(\w+)\/mode\.ts$/.exec(file)?.[1] ?? [])

function importsOf(all: Sources): Import[] {
  return Object.entries(all).flatMap(([from, text]) =>
    [...text.matchAll(/\b(?:from|import)\s*(\()?\s*'(\.[^']+)'/g)].map(([, call, path = '']) => ({
      from,
      to: join(dirname(from), path),
      lazy: call !== undefined,
    })),
  )
}

function moduleOf(file: string): string {
  const named = /^(?:user-protocol\/process-main|lab\/[\w-]+(?=\/))/.exec(file)?.[0]
  if (named !== undefined) return named
  const part = /^modes\/\w+\/(sim(?=\/)|process-main)/.exec(file)?.[1]
  if (part !== undefined) return `modes/*/${part}`
  return modeFolderOf(file) === undefined ? (file.split('/')[0] ?? '').replace(/\.ts$/, '') : 'modes/*'
}

const levelOf = (file: string): number => LAYERS.findIndex((layer) => layer.includes(moduleOf(file)))
const modeFolderOf = (file: string): string | undefined => /^modes\/(\w+)\//.exec(file)?.[1]
const format = ({ from, to }: Import): string => `${from} imports ${to}`
const filesWhere = (all: Sources, matches: (file: string, text: string) => boolean): string[] =>
  Object.entries(all).flatMap(([file, text]) => (matches(file, text) ? [file] : []))

function upwardImports(all: Sources): string[] {
  return importsOf(all)
    .filter((edge) => moduleOf(edge.from) !== moduleOf(edge.to))
    .filter(({ from, to }) => levelOf(from) === -1 || levelOf(from) >= levelOf(to))
    .map(format)
}

/** Returns one cycle for each back edge of a depth-first search. */
function cycles(all: Sources): string[] {
  const targets = new Map(Object.keys(all).map((file): [string, string[]] => [file, []]))
  for (const edge of importsOf(all)) targets.get(edge.from)?.push(edge.to)
  const found: string[] = []
  const done = new Set<string>()
  const visit = (file: string, path: readonly string[]): void => {
    if (path.includes(file)) found.push([...path.slice(path.indexOf(file)), file].join(' > '))
    else if (!done.has(file)) {
      for (const to of targets.get(file) ?? []) visit(to, [...path, file])
      done.add(file)
    }
  }
  for (const file of targets.keys()) visit(file, [])
  return found
}

function importsIntoModes(all: Sources): string[] {
  return importsOf(all)
    .filter(({ from, to }) => {
      const [importer, imported] = [modeFolderOf(from), modeFolderOf(to)]
      if (imported === undefined || importer === imported || moduleOf(from) === 'modes' || moduleOf(from) === 'bench') return false
      if (moduleOf(from) === 'user-protocol') return imported !== 'shared'
      // A real server's folder, such as drivers/servers/redis, holds the impure part of its mode, and may use what modes share.
      if (from.startsWith('drivers/servers/')) return ![from.split('/')[2], 'servers', 'shared'].includes(imported)
      if (imported === 'servers') return !SERVER_MODES.includes(importer ?? '')
      // Maelstrom mode's driver, checkers and test command lie outside modes/, each in a folder named after the mode.
      if (importer === undefined) return !(imported === 'maelstrom' && from.split('/').includes(imported))
      return imported !== 'shared' && !(imported === 'raft' && BUILT_ON_RAFT.includes(importer))
    })
    .map(format)
}

/** Returns the mode-agnostic files that contain a mode's name as a string literal. */
function filesNamingModes(all: Sources): string[] {
  const literal = new RegExp(`'(?:${modeNames.join('|')})'`)
  return filesWhere(all, (file, text) => MODE_AGNOSTIC.test(file) && literal.test(text.replace(/Pick<[^>]*>/g, '')))
}

function impureFiles(all: Sources): string[] {
  return filesWhere(all, (file, text) => PURE.test(file) && IMPURE.test(text))
}

/** Returns what a bundled protocol's folder imports or re-exports besides its own files and `splitbrain/protocol`. */
function importsBehindPublicApi(all: Sources): string[] {
  return Object.entries(all).flatMap(([from, text]) => {
    const folder = `modes/${modeFolderOf(from)}/`
    if (!(`${folder}protocol.ts` in all)) return []
    return [...text.matchAll(/(?:^(?:import|export|\})[^'\n]*\bfrom|^import|\b(?:import|require)\s*\()\s*['"]([^'"]+)['"]/gm)]
      .filter(([, path = '']) => path !== 'splitbrain/protocol' && !(path.startsWith('.') && join(dirname(from), path).startsWith(folder)))
      .map(([, path]) => `${from} imports ${path}`)
  })
}

function importsOfBench(all: Sources): string[] {
  return importsOf(all)
    .filter(({ from, to, lazy }) => moduleOf(to) === 'bench' && moduleOf(from) !== 'bench' && !lazy)
    .map(format)
}

/** Returns what the table of modes loads at once. The CLI imports the table at every start. */
function eagerImportsOfTable(all: Sources): string[] {
  return importsOf(all)
    .filter(({ from, to, lazy }) => from === TABLE && modeFolderOf(to) !== undefined && !lazy)
    .map(format)
}

function importsOutOfLanguage(all: Sources): string[] {
  return importsOf(all)
    .filter(
      ({ from, to }) =>
        from.startsWith('language/') &&
        !/^(?:language|modes|models|application|protocol|util)\//.test(to) &&
        from !== 'language/answer-types.ts',
    )
    .map(format)
}

describe('src/', () => {
  it('has exactly the modules listed in the layers', () => {
    expect([...new Set(Object.keys(sources).map(moduleOf))].sort()).toEqual(LAYERS.flat().sort())
    expect(importsOf(sources).length).toBeGreaterThan(2_000)
    expect(modeNames).toContain('raft')
  })

  it.each([
    ['imports point down', upwardImports],
    ['has no import cycle between files, even of types', cycles],
    ["a mode's folder is private", importsIntoModes],
    ['code for all modes names none', filesNamingModes],
    ['pure modules use no clock, randomness or built-in module', impureFiles],
    ['a bundled protocol uses only the public API', importsBehindPublicApi],
    ['the table loads modes only on demand', eagerImportsOfTable],
    ['benchmarks are loaded only on demand', importsOfBench],
    ['the lab language does not depend on a running lab', importsOutOfLanguage],
  ])('%s', (_, findViolations) => {
    expect(findViolations(sources)).toEqual([])
  })
})

describe('the rules detect', () => {
  it.each([
    ['workload/a.ts', "import { a } from '../lab/lab.ts'"],
    ['workload/a.ts', "export type { a } from '../checkers/checker.ts'"],
    ['workload/a.ts', "import '../unknown/a.ts'"],
    ['workload/a.ts', "await import('../sim/simulate.ts')"],
    ['workload/a.ts', "import '../../test/a.ts'"],
    ['unknown/a.ts', "import '../util/a.ts'"],
    ['modes/raft/mode.ts', "import('./sim/simulation.ts')"],
    ['sim/a.ts', "import { loadMode } from '../modes/load-mode.ts'"],
    ['checkers/a.ts', "import { modes } from '../modes/core-modes.ts'"],
    ['history/a.ts', "await import('../modes/mode-table.ts')"],
    ['modes/raft/a.ts', "import '../mode-table.ts'"],
  ])('an import that does not point down: %s: %s', (file, text) => {
    expect(upwardImports({ [file]: text })).toHaveLength(1)
  })

  it('a cycle through a type import and a dynamic one', () => {
    const all = { 'a.ts': "import './b.ts'", 'b.ts': "import type { C } from './c.ts'", 'c.ts': "import('./a.ts')" }
    expect(cycles(all)).toEqual(['a.ts > b.ts > c.ts > a.ts'])
  })

  it.each([
    ['sim/a.ts', "import '../modes/raft/mode.ts'"],
    ['lab/a.ts', "import '../modes/shared/timers.ts'"],
    ['modes/dynamo/a.ts', "import '../raft/node.ts'"],
    ['modes/sharded/a.ts', "import '../dynamo/node.ts'"],
    ['modes/raft/a.ts', "import '../servers/view.ts'"],
    ['drivers/servers/etcd/a.ts', "import '../../../modes/redis/settings.ts'"],
  ])("an import into a mode's folder: %s: %s", (file, text) => {
    expect(importsIntoModes({ [file]: text })).toHaveLength(1)
  })

  it("a mode's name", () => {
    expect(filesNamingModes({ 'sim/a.ts': "if (mode.name === 'dynamo') stop()" })).toEqual(['sim/a.ts'])
  })

  it.each(['Math.random()', "Math['random']()", 'const { random } = Math', 'Date.now()', "import { x } from 'node:fs'"])(
    'impure code: %s',
    (text) => {
      expect(impureFiles({ 'models/a.ts': text, 'util/io/a.ts': text })).toEqual(['models/a.ts'])
    },
  )

  it("impure code in the interpreter of a user's protocol, but not in its loader", () => {
    expect(impureFiles({ 'user-protocol/a.ts': 'Date.now()', 'loader/a.ts': 'Date.now()' })).toEqual(['user-protocol/a.ts'])
  })

  it.each([
    "import { a } from '../../util/a.ts'",
    "import type {\n  A,\n} from '../../protocol/public/types.ts'",
    "export * from '../shared/a.ts'",
    "import 'yaml'",
    "const a = await import('node:crypto')",
  ])('an import behind the public API: %s', (text) => {
    const allowed = "import { protocol } from 'splitbrain/protocol'\nimport './a.ts'"
    expect(importsBehindPublicApi({ 'modes/x/protocol.ts': allowed, 'modes/x/a.ts': text })).toHaveLength(1)
  })

  it('a static import of a mode by the table', () => {
    expect(eagerImportsOfTable({ [TABLE]: "import { a } from './raft/mode.ts'" })).toHaveLength(1)
  })

  it('a static import of the benchmarks', () => {
    expect(importsOfBench({ 'cli/a.ts': "import '../bench/a.ts'" })).toHaveLength(1)
  })

  it('an import of lab/run from language', () => {
    expect(importsOutOfLanguage({ 'language/a.ts': "import '../run/run.ts'" })).toHaveLength(1)
  })
})
