/**
 * Stands in for the module `vitest`, so that a process can run any one test again and again without importing anything anew.
 * `expect` and `vi` are Vitest's own. A file that needs more than this module offers fails to load, and then runs in Vitest.
 */
import { createRequire, syncBuiltinESMExports } from 'node:module'
import { format } from 'node:util'
import '../property-seed.ts'

// Vitest's `expect` and `vi` read their configuration from this variable while they load.
globalThis.__vitest_worker__ = { config: { fakeTimers: {} }, ctx: {}, metaEnv: process.env, environment: { name: 'node' } }
const vitest = await import('vitest')
export const { expect } = vitest

const require = createRequire(import.meta.url)
let suite
let finishers = []

/** Adds the variants `each`, `runIf`, `skipIf` and `skip` to `describe` or `test`. */
function withVariants(add) {
  const declare = (name, ...rest) =>
    add(
      String(name),
      rest.find((value) => typeof value === 'function'),
    )
  declare.each = (rows) => (name, body) => {
    for (const [index, row] of rows.entries()) {
      const values = rows.every(Array.isArray) ? row : [row]
      add(format(name.replace('%#', index), ...values.slice(0, name.match(/%[sdifjo]/g)?.length ?? 0)), () => body(...values))
    }
  }
  declare.runIf = (condition) => (condition ? declare : withVariants(() => undefined))
  declare.skipIf = (condition) => declare.runIf(!condition)
  declare.skip = () => undefined
  return declare
}

export const describe = withVariants((name, body) => suite.children.push({ name, body, isSuite: true }))
export const test = withVariants((name, body) => suite.children.push({ name, body }))
export const it = test
export const beforeEach = (hook) => suite.before.push(hook)
export const afterEach = (hook) => suite.after.unshift(hook)
// Each test runs alone, so the hooks of a suite run around each of its tests.
export { afterEach as afterAll, beforeEach as beforeAll }
export const onTestFinished = (hook) => finishers.unshift(hook)

/** Replaces members of a built-in module while the tests of the current file run. */
function mock(name, factory) {
  if (!name.startsWith('node:')) throw new Error('vi.mock works only for built-in modules here')
  const actual = { ...require(name) }
  let mocked
  const install = (members) => {
    for (const key of Object.keys(mocked)) if (mocked[key] !== actual[key]) require(name)[key] = members[key]
    syncBuiltinESMExports()
  }
  beforeEach(async () => {
    mocked ??= await factory(async () => actual)
    vi.importActual = async () => actual
    install(mocked)
  })
  afterEach(() => install(actual))
}

export const vi = { ...vitest.vi, mock }

async function runTest(body, suites) {
  finishers = []
  try {
    for (const hook of suites.flatMap(({ before }) => before)) await hook()
    await body()
  } finally {
    for (const hook of [...suites.toReversed().flatMap(({ after }) => after), ...finishers]) await hook()
  }
}

/** Runs `declare`, which imports a test file, and returns the tests that it declares. */
export async function collect(declare, name = '', parents = []) {
  const own = { before: [], after: [], children: [] }
  suite = own
  await declare()
  const suites = [...parents, own]
  const tests = []
  for (const child of own.children) {
    const title = `${name} ${child.name}`.trim()
    if (child.isSuite) tests.push(...(await collect(child.body, title, suites)))
    else tests.push({ name: title, run: () => runTest(child.body, suites) })
  }
  return tests
}
