// The project's test command. `npm test` is the short round (six minutes at most on two cores), `npm run test:full` the long one.
// Every step runs even if an earlier one failed; the last line counts them all.
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { constants, setPriority, tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'

const full = process.argv.includes('--full')
const scratch = mkdtempSync(join(tmpdir(), 'splitbrain-test-'))
const started = Date.now()
let passed = 0
let failed = 0

async function run(command, args, env = {}, priority = constants.priority.PRIORITY_NORMAL) {
  const child = execa(command, args, { stdio: 'inherit', env, reject: false })
  if (priority !== constants.priority.PRIORITY_NORMAL && child.pid !== undefined) setPriority(child.pid, priority)
  const { exitCode, cause } = await child
  if (cause !== undefined) console.log(`cannot run ${command}: ${cause.message}`)
  return exitCode ?? 1
}

async function step(name, count) {
  const at = Date.now()
  console.log(`\n── ${name}`)
  const [good, bad] = await count()
  passed += good
  failed += bad
  console.log(`── ${name}: ${bad === 0 ? 'passed' : 'FAILED'} in ${((Date.now() - at) / 1000).toFixed(1)} s`)
}

/** A step that is one check. */
const single = (command, args, env) => async () => ((await run(command, args, env)) === 0 ? [1, 0] : [0, 1])

function vitest(name, args) {
  return async () => {
    const report = join(scratch, `${name}.json`)
    const code = await run('npx', ['vitest', 'run', '--reporter=default', '--reporter=json', `--outputFile=${report}`, ...args])
    if (!existsSync(report)) return [0, 1]
    const counted = JSON.parse(readFileSync(report, 'utf8'))
    // An error outside any test (an unhandled rejection, a file that does not load) fails the run without failing a test.
    const unaccounted = code !== 0 && counted.numFailedTests === 0 ? 1 : 0
    return [counted.numPassedTests, counted.numFailedTests + unaccounted]
  }
}

function labs(name, paths, options = []) {
  return async () => {
    const report = join(scratch, `${name}.json`)
    const code = await run(process.execPath, ['bin/splitbrain.js', 'run', ...paths, '--json', report, ...options])
    if (!existsSync(report)) return [0, 1]
    const cases = JSON.parse(readFileSync(report, 'utf8')).suites.flatMap((suite) => suite.cases)
    const bad = cases.filter((each) => each.status !== 'passed').length
    return [cases.length - bad, bad === 0 && code !== 0 ? 1 : bad]
  }
}

/** They give way to whatever runs beside them. */
const seeds = (mode, range) => async () => {
  const args = ['bin/splitbrain.js', 'sim', '--mode', mode, '--seeds', range]
  return (await run(process.execPath, args, {}, constants.priority.PRIORITY_LOW)) === 0 ? [1, 0] : [0, 1]
}

await step('build', single(process.execPath, ['src/build/build.mjs']))
await step('types', single('npx', ['tsc', '--noEmit']))
await step('lint', single('npx', ['biome', 'check', '.']))
await step('unit and end-to-end tests', vitest('unit', []))
async function simulator() {
  await step(full ? 'Raft in the simulator, 3,000 seeds' : 'Raft in the simulator, 60 seeds', seeds('raft', full ? '1..3000' : '1..60'))
  await step(full ? 'Dynamo in the simulator, 500 seeds' : 'Dynamo in the simulator, 40 seeds', seeds('dynamo', full ? '1..500' : '1..40'))
  await step(
    full ? 'Primary in the simulator, 2,000 seeds' : 'Primary in the simulator, 60 seeds',
    seeds('primary', full ? '1..2000' : '1..60'),
  )
  await step(
    full ? 'Sharded in the simulator, 500 seeds' : 'Sharded in the simulator, 12 seeds',
    seeds('sharded', full ? '1..500' : '1..12'),
  )
  await step(full ? 'Jobs in the simulator, 1,000 seeds' : 'Jobs in the simulator, 25 seeds', seeds('jobs', full ? '1..1000' : '1..25'))
}

async function shippedLabs() {
  await step('smoke labs', labs('smoke', ['labs/smoke.md', 'labs/dynamo/cap.md'], ['--jobs', '2']))
  if (!full) return
  const themes = readdirSync('labs').filter((name) => name !== 'README.md' && name !== 'smoke.md')
  await step(
    'all labs',
    labs(
      'labs',
      themes.map((name) => join('labs', name)),
      ['--jobs', '2'],
    ),
  )
}

const SLOW = ['--config', 'test/slow/vitest.config.ts']
const slowTests = () => step('slow tests', vitest('slow', [...SLOW, '--exclude', '**/*soak.test.ts']))
/** They take twenty minutes on any machine, so they follow the labs, which end long before the slow tests do. */
const soaks = () => step('soaks', vitest('soaks', [...SLOW, 'soak.test.ts']))

// Real clusters mostly wait, and the simulator never does.
await Promise.all([simulator(), shippedLabs().then(() => full && soaks()), full && slowTests()])

rmSync(scratch, { recursive: true, force: true })
console.log(`\n${full ? 'full' : 'short'} round in ${((Date.now() - started) / 1000).toFixed(0)} s`)
console.log(`${passed} passed, ${failed} failed`)
process.exit(failed === 0 ? 0 : 1)
