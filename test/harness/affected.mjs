// Says which tests a changed file can affect, for `npm test -- --changed`. Imports cannot tell, since many tests drive the built command.
import { readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { filesIn, labFiles, SMOKE_FOLDER, testFiles } from './tiers.mjs'

/** Stands for all tests. */
const ALL = ''

/**
 * The tests of each folder, as beginnings of paths below `test/` or `test/e2e/`. A folder `src/NAME` also has the tests that begin with
 * NAME and the smoke tests, and a mode those that have its name in their path. Any file also has the tests whose text names it.
 */
export const TESTS_OF = {
  'src/api': ['assert-protocol', 'package', 'earlier-releases'],
  'src/application': ['drivers', 'cli/failover'],
  'src/bench': [],
  'src/browser-lab': ['report'],
  'src/build': ['package'],
  'src/chaos': ['cli/chaos'],
  'src/checkers': ['lab/expect', 'lab/must-fail', 'maelstrom', 'generated'],
  'src/cli': ['line-mode', 'stop-signals', 'suspend', 'sim-', 'replay', 'resume', 'earlier-releases', 'format-1', 'docs'],
  'src/cluster': ['lab/health', 'lab/commands', 'generated', 'stop-signals'],
  'src/course': ['marking', 'exercises', 'play', 'browser-lab', 'earlier-releases'],
  'src/dashboard': [],
  'src/debugger': ['tui'],
  'src/drivers': ['own-service', 'cli/chaos', 'cli/failover', 'maelstrom', 'chaos/minimise/minimise-service'],
  'src/events': ['tui', 'report', 'browser-lab', 'dashboard', 'replay'],
  'src/explore': [],
  'src/history': ['checkers', 'earlier-releases'],
  'src/lab': ['runner', 'api', 'chaos', 'cli', 'simulated', 'generated', 'line-mode', 'resume', 'earlier-releases', 'docs'],
  'src/language': ['docs', 'line-mode', 'runner/bundled-labs', 'runner/expected-answers'],
  'src/loader': ['user-protocol', 'assert-protocol', 'exercises'],
  'src/maelstrom': ['drivers/maelstrom'],
  'src/marking': ['course', 'exercises', 'earlier-releases'],
  'src/models': ['modes', 'checkers'],
  'src/modes': ['sim', 'lab/health', 'generated', 'earlier-releases', 'docs'],
  'src/modes/shared': ['modes', 'lab/modes', 'sim'],
  'src/network': ['chaos', 'lab/commands', 'sim'],
  'src/protocol': [ALL],
  'src/protocol-sim': ['user-protocol', 'assert-protocol', 'exercises', 'cli/chaos', 'earlier-releases'],
  'src/report': ['browser-lab', 'cli/output', 'earlier-releases'],
  'src/runner': ['lab', 'api', 'cli', 'simulated', 'generated', 'docs'],
  'src/runtime': ['cluster', 'resume', 'sim', 'earlier-releases'],
  'src/scaffolding': ['course', 'docs'],
  'src/secrets': ['drivers', 'cli/shared-files'],
  'src/sim': ['modes', 'user-protocol', 'exercises', 'cli/chaos', 'earlier-releases'],
  'src/simulated-host': ['simulated', 'generated'],
  'src/simulated-lab': ['simulated', 'generated', 'api-simulated', 'browser-lab'],
  'src/tui': ['terminal', 'play', 'replay', 'suspend'],
  'src/user-protocol': ['loader', 'protocol-sim', 'assert-protocol', 'exercises', 'cli/chaos', 'earlier-releases'],
  'src/util': [ALL],
  'src/verdict': ['report', 'runner', 'lab/expect', 'checkers', 'api-warnings'],
  'src/workload': ['lab/commands', 'lab/expect', 'lab/health'],
  bin: ['cli', 'package'],
  docs: ['docs', 'user-protocol/adapter-guides', 'course/tutorials'],
  examples: ['docs', 'user-protocol', 'drivers', 'cli/chaos'],
  exercises: ['exercises', 'course'],
  failovers: ['cli/failover', 'drivers/servers'],
  labs: ['docs', 'course', 'browser-lab', 'runner'],
  'test/fixtures/releases': ['earlier-releases', 'browser-lab/earlier-pages'],
  'test/harness': ['harness', 'build'],
  '.ci': ['build'],
  'README.md': ['docs', 'tui/readme-picture'],
  'package.json': [ALL],
  'package-lock.json': [ALL],
  'tsconfig.json': [ALL],
  'test/macos-preload.cjs': ['smoke'],
  'vitest.config.ts': [ALL],
}

/**
 * The tests of parts of the large folders. The longest row that holds a file takes the place of the rows above. It also has the tests that
 * begin with its own path, such as `lab/expect`.
 */
export const TESTS_OF_PART = {
  'src/chaos/minimise': [],
  'src/chaos/rounds': ['cli/chaos-rounds', 'cli/chaos-failover-time', 'cli/chaos-timeouts'],
  'src/chaos/search': ['cli/chaos-search', 'cli/chaos-two-owners'],
  'src/chaos/short-labs': ['drivers/servers/short-labs'],
  'src/checkers/counters': ['checkers/set-queue', 'checkers/kv-sets', 'checkers/references'],
  'src/checkers/durability': ['checkers/nothing-lost', 'checkers/write-replay', 'checkers/execution', 'checkers/references'],
  'src/checkers/history-files': ['checkers/injected', 'cli/check-'],
  'src/checkers/linearizability': ['checkers/explain', 'checkers/indeterminate', 'checkers/references'],
  'src/checkers/locks': ['checkers/lock-', 'checkers/execution', 'checkers/references'],
  'src/checkers/queues': ['checkers/job-queue', 'checkers/set-queue', 'checkers/execution', 'checkers/references'],
  'src/checkers/sets': ['checkers/set-queue', 'checkers/kv-sets', 'checkers/references'],
  'src/checkers/transactions': ['checkers/injected', 'checkers/references'],
  'src/checkers/versions': ['checkers/references'],
  'src/lab/commands': ['smoke/modes', 'simulated/recover', 'simulated/timed-faults'],
  'src/lab/commands/action-command': ['drivers/servers/action'],
  'src/lab/commands/await-step-command': ['drivers/servers/short-labs'],
  'src/lab/commands/membership': ['lab/commands/membership', 'lab/modes/raft-membership', 'drivers/servers/actions'],
  'src/lab/commands/stopped-time': ['lab/commands/stopped-time', 'lab/commands/slow-motion'],
  'src/lab/expect': ['lab/must-fail', 'lab/protocol-rules'],
  'src/lab/why': ['lab/commands/why', 'browser-lab/why', 'runner/failure-cause'],
  'src/modes/dynamo': ['lab/modes/dynamo', 'sim/found-seeds', 'availability', 'smoke/modes'],
  'src/modes/raft': ['lab/modes/raft', 'sim/found-seeds', 'availability', 'smoke/modes'],
  'src/runner/challenge': ['language/challenge', 'course/challenge', 'marking/attacks'],
  'src/tui/prompt': ['tui/screen', 'tui/pty', 'terminal'],
}

const texts = new Map()

function textOf(root, file) {
  const path = join(root, file)
  if (!texts.has(path)) texts.set(path, readFileSync(path, 'utf8'))
  return texts.get(path)
}

const isIn = (path, folder) => path === folder || path.startsWith(`${folder}/`) || path === `${folder}.ts`

export const beginsWith = (test, beginning) => test.startsWith(`test/${beginning}`) || test.startsWith(`test/e2e/${beginning}`)

/** Returns the files under `test/` that name a helper or a fixture, directly or through other helpers. */
function usersOf(root, path, users = new Set()) {
  const [, fixture] = /^test\/fixtures\/([^/]+)/.exec(path) ?? []
  const name = fixture ?? `/${basename(path)}`
  const code = filesIn(root, 'test').filter((file) => /\.(tsx?|mjs)$/.test(file) && !file.startsWith('test/fixtures/'))
  for (const file of code) {
    if (users.has(file) || !textOf(root, file).includes(name)) continue
    users.add(file)
    if (!file.includes('.test.')) usersOf(root, file, users)
  }
  return users
}

/** Returns a test of whether a change of `path` can affect a test file. */
function matcherOf(root, path) {
  const namesPath = (file) => textOf(root, file).includes(path.replace(/^docs\//, ''))
  if (path.startsWith('test/') && namesPath('vitest.config.ts')) return () => true
  const part = Object.keys(TESTS_OF_PART).findLast((folder) => isIn(path, folder))
  if (part !== undefined) {
    const ofPart = ['layers', part.slice('src/'.length), ...TESTS_OF_PART[part]]
    return (test) => ofPart.some((beginning) => beginsWith(test, beginning)) || namesPath(test)
  }
  const beginnings = Object.entries(TESTS_OF).flatMap(([folder, tests]) => (isIn(path, folder) ? tests : []))
  const isListed = (test) => beginnings.some((beginning) => beginsWith(test, beginning)) || namesPath(test)
  if (path.endsWith('.md') && !path.startsWith('test/fixtures/')) return (test) => isListed(test) || beginsWith(test, 'docs')
  if (path.includes('.test.')) return (test) => test === path
  if (path.startsWith('test/')) {
    const users = usersOf(root, path)
    return (test) => isListed(test) || users.has(test)
  }
  if (!path.startsWith('src/')) return isListed
  const [, folder, mode] = path.replace(/\.ts$/, '').split('/')
  const isOneMode = folder === 'modes' && dirname(path) !== 'src/modes'
  const isOwn = (test) => (isOneMode ? test.includes(mode) : beginsWith(test, folder))
  return (test) => isListed(test) || isOwn(test) || test.startsWith(SMOKE_FOLDER) || test === 'test/layers.test.ts'
}

/** Returns the changed labs, those beside a changed program or picture, and for a changed mode its first lab in the course. */
export function affectedLabs(root, changed) {
  const isAffectedBy = (lab, path) => (path.endsWith('.md') ? path === lab : dirname(path) === dirname(lab))
  const { weeks } = JSON.parse(textOf(root, 'labs/course.json'))
  const inOrder = weeks.flatMap(({ lessons }) => lessons.map(({ name }) => `labs/${name}.md`))
  const modes = changed.flatMap((path) => /^src\/modes\/([\w-]+)\//.exec(path)?.[1] ?? [])
  const ofModes = modes.map((mode) => inOrder.find((lab) => textOf(root, lab).includes(`\nmode: ${mode}\n`)))
  return labFiles(root).filter((lab) => ofModes.includes(lab) || changed.some((path) => isAffectedBy(lab, path)))
}

/** Returns the files of these tiers that a change of these paths can affect. */
export function affectedTests(root, changed, tiers = ['quick', 'slow', 'deep']) {
  const matchers = changed.map((path) => matcherOf(root, path))
  return testFiles(root, tiers).filter((test) => matchers.some((isAffected) => isAffected(test)))
}
