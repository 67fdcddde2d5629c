/** A saved schedule keeps failing while its bug is there, whatever else changes, and passes after a fix. */
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { runCommand } from '../../../src/debugger/commands.ts'
import { openSession } from '../../../src/debugger/opening.ts'
import { formatSteps } from '../../../src/events/step-text.ts'
import { type LoadedSchedule, loadSchedule } from '../../../src/modes/load-schedule.ts'
import { runRegressionTest } from '../../../src/sim/schedule/regression-test.ts'
import { scheduleFileText } from '../../../src/sim/schedule/saved-schedule.ts'
import { folderWith } from '../../loader/protocol-files.ts'
import { SLOW } from '../../quick-tier.ts'

const EXPIRING = `// The values expire by mistake. --bug stats only adds a timer that does nothing.
import { applyOp, protocol } from 'splitbrain/protocol'
const p = protocol()
const server = p.role({ disk: { values: {} } }, {
  start(me) { if (me.bug('stats')) me.every('stats', 50) },
  timers: { stats() {}, expire(me) { me.disk.values = {} } },
  request(me, op) { me.after('expire', 1000); me.reply(op, applyOp(me.disk.values, op)) },
})
export default p.define({ roles: { n1: server }, bugs: ['stats'] })
`
/** Saved before a `timer` choice had a name. */
const EXPIRY = `splitbrain schedule 1
mode ./idle-timer.ts
bug stats
seed 1
violates linearizable
start nodes ["n1"]
start clients ["c1"]
start settings {}
start clockSpreadMs 0
start clocks separate

invoke c1 {"f":"put","key":"x","value":"c1-1"} 1000000
  > c1 begins put x c1-1
  > sends request <c1.1 put x c1-1> to n1
deliver c1 n1 request 1
  > n1 receives request <c1.1 put x c1-1> from c1
  > disk.values.x: "c1-1"
  > sends reply <c1.1 ok null> to c1
deliver n1 c1 reply 1
  > c1 receives reply <c1.1 ok null> from n1
  > put x c1-1 ends: ok null
invoke c1 {"f":"get","key":"x","value":null} 1000000
  > c1 begins get x
  > sends request <c1.2 get x> to n1
timer n1
  > n1 fires the timer expire
  > disk.values.x: "c1-1" -> absent
deliver c1 n1 request 2
  > n1 receives request <c1.2 get x> from c1
  > sends reply <c1.2 ok null> to c1
deliver n1 c1 reply 2
  > c1 receives reply <c1.2 ok null> from n1
  > get x ends: ok null
end
`
const GREETING = `import { protocol } from 'splitbrain/protocol'
const p = protocol<any>()
const first = p.role({ disk: { boots: 0 } }, {
  start(me) { me.disk.boots++; me.send('n2', { type: 'hello' }) },
  ping() {}, // sends nothing
  request: (me, op) => me.ok(op),
})
const second = p.role({ memory: { greeted: false } }, {
  start: (me) => me.send('n1', { type: 'ping' }),
  hello(me) { me.memory.greeted = true },
  request: (me, op) => me.ok(op),
})
export default p.define({ roles: { n1: first, n2: second }, operations: ['put'], checks: [], always: { 'no greeting': (world) => !world.all(second)[0].memory.greeted } })
`
const GREETED = `splitbrain schedule 1
mode ./sends-of-start.ts
seed 1
deliver n2 n1 ping 1
deliver n1 n2 hello 1
end
`
const { signal } = new AbortController()

function load(source: string, schedule: string): Promise<LoadedSchedule> {
  const folder = folderWith({ 'p.ts': source, 'a.schedule': schedule.replace(/^mode .*/m, 'mode ./p.ts') })
  return loadSchedule(join(folder, 'a.schedule'))
}

const NUMBERED = GREETING.replace("type: 'hello'", "type: 'hello', n: 1").replace('hello(me) {', 'hello(me, { n }) { if (n === 1)')
const NUMBERED_RUN = GREETED.replace('hello 1', 'hello 1\n> n2 receives hello {n: 1} from n1')
const ASKING = GREETING.replace("type: 'hello'", "type: 'ask'")
  .replace('ping() {},', "ping() {}, go(me) { me.send('n2', { type: 'hello' }) },")
  .replace('hello(me)', "ask(me) { me.send('n1', { type: 'go' }) }, hello(me)")

it.each([
  ['a new timer', EXPIRING, EXPIRY],
  ['a new and a renamed timer', EXPIRING.replaceAll('expire', 'sweep'), EXPIRY],
  ['a new message of the same type', NUMBERED.replace('boots++;', "boots++; me.send('n2', { type: 'hello', n: 0 });"), NUMBERED_RUN],
  ['a new round trip', ASKING, GREETED],
  ['a new disk write', GREETING, GREETED.replace('deliver n2 n1 ping 1', '')],
])('fails in the saved steps after %s, also in the debugger', async (_, source, schedule) => {
  const saved = await load(source, schedule)
  expect(runRegressionTest(saved)).toMatchObject({
    status: 'failed',
    why: expect.stringMatching(/^"(linearizable|no greeting)" is broken/),
  })
  const { session } = await openSession({ kind: 'saved', ...saved }, signal)
  expect(session.branch.violation).not.toBeNull()
})

it.each(['me.disk.values = {}', "me.after('expire', 1000);"])('passes after a fix that removes %s', async (code) => {
  expect(runRegressionTest(await load(EXPIRING.replace(code, ''), EXPIRY)).status).toBe('passed')
})

it('is undecided if there are too many timers that the saved one may have become', SLOW, async () => {
  const source = EXPIRING.replace("me.after('expire', 1000);", "for (let i = 0; i < 40; i++) me.after('t' + i, 1000);").replace(
    'stats() {},',
    `stats() {}, ${Array.from({ length: 40 }, (_, i) => `t${i}() {},`).join('')}`,
  )
  expect(runRegressionTest(await load(source, EXPIRY)).status).toBe('unknown')
})

it('saves the name of a timer, which then needs no outcome', async () => {
  const bare = (text: string): string => text.replace(/^ +>.*\n/gm, '')
  const text = scheduleFileText({ ...(await load(EXPIRING, bare(EXPIRY))), bug: 'none' }, '.') ?? ''
  expect(text).toContain('timer n1 name=expire\n')
  expect(runRegressionTest(await load(EXPIRING, bare(text).replace('bug none', 'bug stats'))).status).toBe('failed')
})

it('traces a message that waited for the disk to the handler that sent it', async () => {
  const saved = await load(GREETING, GREETED)
  const trace = formatSteps(runRegressionTest(saved).steps).join('\n')
  expect(trace).toMatch(/n1 starts\n +holds hello for n2/)
  expect(trace).toContain('hello from its start leaves for n2')
  const { session } = await openSession({ kind: 'saved', ...saved }, signal)
  const scope = { session, signal, width: 200 }
  await runCommand(scope, 'sender')
  expect(session.position).toBe(0)
  expect((await runCommand(scope, 'source')).lines?.join('\n')).toMatch(/> +4 +start/)
})
