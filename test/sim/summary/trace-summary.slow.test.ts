/** Which steps a summary names, that each is needed, and that it fits a screen; for each kind of rule, role and mode. */
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { loadSchedule } from '../../../src/modes/load-schedule.ts'
import { loadSimulatedMode } from '../../../src/modes/load-simulation.ts'
import { timerCause } from '../../../src/protocol/step-phrases.ts'
import { runAtOnce } from '../../../src/sim/runner/interruptible.ts'
import type { ScheduleInMode } from '../../../src/sim/schedule/saved-schedule.ts'
import type { Choice } from '../../../src/sim/schedule/schedule.ts'
import { ScheduleRun } from '../../../src/sim/schedule/schedule-run.ts'
import { findConflict } from '../../../src/sim/summary/conflict.ts'
import { changeText, detailsOf } from '../../../src/sim/summary/step-details.ts'
import { type SummaryOptions, summariseTrace, type TraceSummary } from '../../../src/sim/summary/trace-summary.ts'
import { textWidth } from '../../../src/util/text-width.ts'
import { folderWith } from '../../loader/protocol-files.ts'

const load = (name: string) => loadSchedule(`test/fixtures/protocols/summary/${name}.schedule`)
const summarise = (failing: ScheduleInMode, options?: SummaryOptions) => runAtOnce(summariseTrace(failing, options))

function withChoices(failing: ScheduleInMode, choices: readonly Choice[]): ScheduleInMode {
  return { ...failing, schedule: { ...failing.schedule, choices } }
}

function brokenRule({ mode, bug, schedule }: ScheduleInMode): string | undefined {
  const run = new ScheduleRun({ mode, bug, ...schedule })
  run.apply(schedule.choices)
  return run.judge()?.invariant
}

/** Returns the summary, after checking its size and, by replays of its own, each step that it names. */
function checkedSummary(failing: ScheduleInMode): TraceSummary {
  const summary = summarise(failing) as TraceSummary
  expect(summary.lines.length).toBeLessThan(24)
  expect(summary.lines.filter((line) => textWidth(line) > 80 || /\p{Cc}/u.test(line))).toEqual([])
  const rule = brokenRule(failing)
  const isNeedless = (step: number) => brokenRule(withChoices(failing, failing.schedule.choices.toSpliced(step - 1, 1))) === rule
  expect(summary.steps.filter(isNeedless)).toEqual([])
  return summary
}

/** One node with this role and these rules, to which each request is sent by a client of its own. */
async function oneNode(role: string, rules: string, values: readonly string[], end: readonly Choice[] = []): Promise<ScheduleInMode> {
  const source = `import { protocol } from 'splitbrain/protocol'
const p = protocol()
const node = ${role}
export default p.define({ roles: { n1: node }, operations: ['put'], checks: [], recovers: false, ${rules} })`
  const mode = await loadSimulatedMode(join(folderWith({ 'one.js': source }), 'one.js'))
  const choices = values.flatMap((value, at): Choice[] => [
    { does: 'invoke', client: `c${at + 1}`, request: { f: 'put', key: 'x', value }, timeoutUs: 1e6 },
    { does: 'deliver', from: `c${at + 1}`, to: 'n1', type: 'request', nth: 1 },
  ])
  return { mode, schedule: { seed: 1, choices: [...choices, ...end] } }
}

describe('the conflict', () => {
  it("is the checker's witness for a built-in check", async () => {
    const conflict = findConflict(await load('register'))
    expect(conflict?.operations.map(({ name, steps }) => [name, ...steps])).toEqual([
      ['c2.1', 1, 10],
      ['c1.1', 5, 9],
      ['c2.2', 11, 15],
    ])
  })

  it('has only the operations that a rule over the history needs', async () => {
    expect(findConflict(await load('counter'))?.operations.map(({ name }) => name)).toEqual(['c1.1', 'c3.3'])
  })

  it('has the events that a guarantee needs', async () => {
    const events = findConflict(await load('mutex'))?.events.map(({ event, step }) => `${event.from} ${step}`)
    expect(events).toEqual(['n2 6', 'n1 10'])
  })

  it('has only the processes that a rule over the state needs, and the fields that it read', async () => {
    const states = findConflict(await load('commit'))?.states
    expect(states).toEqual([
      { process: 'n1', changes: [{ path: 'disk.status.c2.1', after: 'aborted' }] },
      { process: 'n3', changes: [{ path: 'disk.status.c2.1', after: 'committed' }] },
    ])
  })
})

describe('a summary', () => {
  it.each([
    ['register', 'the write to one replica, and the two answers', [4, 7, 13], []],
    ['commit', 'the vote, the timeout and the commit', [3, 6, 7], []],
    ['mutex', 'both grants, and the restart between them', [5, 8, 9], [9]],
    ['stale-promise', 'the answer to an earlier round', [12], [12]],
    ['one-ballot-field', 'the step that gives an old value a new ballot', [22], []],
    ['retry-after-refusal', 'the timeout that repeats the operation', [29], []],
    ['counter', 'the update that was overtaken', [7, 11], [11]],
    ['quorum', 'the answer of the read that does not write back', [4, 8, 13], []],
  ])('of %s names %s', async (name, _, steps, late) => {
    const summary = checkedSummary(await load(name))
    expect(summary.steps).toEqual(expect.arrayContaining(steps))
    expect(summary.late).toEqual(late)
  })

  it('leaves out a crash that is not needed', async () => {
    const failing = await load('counter')
    const noise: Choice[] = [
      { does: 'kill', node: 'n1' },
      { does: 'restart', node: 'n1' },
    ]
    const { steps } = checkedSummary(withChoices(failing, failing.schedule.choices.toSpliced(7, 0, ...noise)))
    expect(steps).toContain(13)
    expect(steps.filter((step) => step === 8 || step === 9)).toEqual([])
  })

  it('leaves out a step that only lets time pass', async () => {
    const failing = await load('lease')
    expect(failing.schedule.choices[5]).toMatchObject({ does: 'timer', node: 'c4' })
    expect(checkedSummary(failing).steps).toEqual([2, 3, 4, 7, 9, 10])
  })

  it('keeps a timer that would fire in a later step of its process', async () => {
    const role = `p.role({ memory: { hasExpired: false, late: false } }, {
      request(me, op) { if (op.value === 'v1') me.after('expire', 100); me.memory.late = me.memory.hasExpired; me.ok(op, null) },
      timers: { expire(me) { me.memory.hasExpired = true } } })`
    const failing = await oneNode(role, 'always: { early: (w) => !w.all(node)[0].memory.late }', ['v1', 'v2'])
    const choices = failing.schedule.choices.toSpliced(2, 0, { does: 'timer', node: 'n1' })
    expect(checkedSummary(withChoices(failing, choices)).steps).toContain(3)
  })

  it.each([
    ['lost-request', []],
    ['lost-reply', [{ does: 'deliver', from: 'n1', to: 'n2', type: 'audit', nth: 1 }]],
  ] as const)('of a stuck run names the message and its timeout, and gives no advice: %s', async (_, more) => {
    const stuck = await load('stuck-lock')
    const failing = withChoices(stuck, stuck.schedule.choices.toSpliced(2, 0, ...more))
    const text = checkedSummary(failing).lines.join(' ').replace(/ +/g, ' ')
    expect(text).toContain(more.length === 0 ? 'audit to (n2)' : 'audit to n2')
    expect(text).toMatch(/- n1 fires the timer callTimeout_n2: .*unavailable/)
    expect(findConflict(failing)?.violation.why).toContain('recovers: false')
    expect(text).not.toContain('recovers: false')
  })

  it('names no step that it had no work left to test', async () => {
    const failing = await load('commit')
    expect(summarise(failing, { maxWork: 0 })?.steps).toEqual([])
    expect(summarise(failing, { maxWork: 1 })?.steps).toHaveLength(1)
  })

  it('is absent if no rule is broken', async () => {
    const failing = await load('commit')
    expect(summarise(withChoices(failing, failing.schedule.choices.slice(0, -1)))).toBeNull()
  })

  it('names the step that breaks a rule of a built-in mode', async () => {
    const failing = await load('raft')
    expect(checkedSummary(failing).steps).toContain(failing.schedule.choices.length)
  })

  it('fits the screen with long, wide and unprintable text', async () => {
    const role =
      'p.role({ disk: { all: [] } }, { request(me, op) { me.disk.all.push(op.value); me.emit("got", { value: op.value }); me.ok(op, null) } })'
    const rules = 'always: { few: (w) => w.events("got").length < 9 || JSON.stringify(w.all(node)[0].disk) + "\\u001b[2J" }'
    const values = Array.from({ length: 9 }, (_, at) => `${'値'.repeat(150)}\t${at} ${'word '.repeat(40)}`)
    expect(checkedSummary(await oneNode(role, rules, values)).steps).toContain(18)
  })

  it('follows what an object role shows', async () => {
    const role = `p.objectRole({}, { create: () => ({ last: null }), show: (self) => ({ last: self.last }),
      request(self, op) { self.last = op.value; return null } })`
    const failing = await oneNode(role, 'always: { good: (w) => w.all(node)[0].memory.last !== "bad" }', ['good', 'bad'])
    expect(checkedSummary(failing).steps).toEqual([4])
    expect(findConflict(failing)?.states).toEqual([{ process: 'n1', changes: [{ path: 'memory.last', before: null, after: 'bad' }] }])
  })

  it('gives a timer within another step an entry of its own, with its line of source', async () => {
    const role = `p.role({ memory: { count: 0, hasExpired: false } }, {
      request(me, op) { if (me.memory.count++ === 0) me.after('expire', 0.15); me.ok(op, null) },
      timers: { expire(me) { me.memory.hasExpired = true } } })`
    const { lines } = checkedSummary(await oneNode(role, 'always: { fresh: (w) => !w.all(node)[0].memory.hasExpired }', ['v1', 'v2']))
    expect(lines.join('\n')).toMatch(/^\* 4 .*timer expire[^*]*hasExpired: false → true +one\.js:5$/m)
  })

  it('keeps a change under the timer that made it', async () => {
    const role = `p.role({ memory: { count: 0, hasExpired: false } }, {
      request(me, op) { if (me.memory.count++ === 0) me.after('expire', 0.15); me.ok(op, null) },
      timers: { expire(me) { me.memory.hasExpired = true } } })`
    const conflict = findConflict(await oneNode(role, 'always: { fresh: (w) => !w.all(node)[0].memory.hasExpired }', ['v1', 'v2']))
    const step = conflict?.steps.at(-1)
    if (conflict === null || step === undefined) throw new Error('the rule is broken')
    const details = detailsOf({ step, reasons: [], weight: 0 }, conflict)
    expect(details.filter(({ cause }) => cause === timerCause('expire')).map(({ text }) => text)).toEqual(['hasExpired: false → true'])
    expect(details.filter(({ cause }) => cause === undefined).map(({ text }) => text)).toContain('count: 1 → 2')
  })

  it('keeps a change under the handler of a message to oneself', async () => {
    const role = `p.role({ memory: { count: 0, accepted: null } }, {
      request(me, op) { me.memory.count++; me.send(me.id, { type: 'accept', value: op.value }); me.ok(op, null) },
      accept(me, { value }) { me.memory.accepted = value } })`
    const { lines } = checkedSummary(await oneNode(role, 'always: { good: (w) => w.all(node)[0].memory.accepted !== "bad" }', ['bad']))
    expect(lines.join(' ').replace(/ +/g, ' ')).toMatch(/count: 0 → 1;.* receives accept from n1: accepted: null → bad/)
  })

  it('marks only the message that left before its write was synced', async () => {
    const failing = await load('unsynced-pre-accept')
    expect(
      findConflict(failing)?.steps.flatMap(({ number, endsUnsynced, sent }) => (endsUnsynced && sent.length > 0 ? [number] : [])),
    ).toEqual([3])
    expect(checkedSummary(failing).lines.filter((line) => line.includes('synced'))).toEqual([expect.stringContaining('preAccepted')])
  })

  it('leaves out the handlers of the recovery phase that write other entries of a table', async () => {
    const role = `p.role({ disk: { seen: {} } }, {
      request(me, op) { if (op.value === 'v1') for (const [at, name] of ['bad', 'good', 'fine'].entries()) me.after(name, 100 + 50 * at); me.ok(op, null) },
      timers: Object.fromEntries(['bad', 'good', 'fine'].map((name) => [name, (me) => { me.disk.seen[name] = true }])) })`
    const rule = '(w) => { const { seen } = w.all(node)[0].disk; return !(seen.bad && seen.good && seen.fine) || "it has bad" }'
    const { lines } = checkedSummary(await oneNode(role, `always: { clean: ${rule} }`, ['v1'], [{ does: 'recover' }]))
    expect(lines.flatMap((line) => /^ +- .*timer (\w+)/.exec(line)?.[1] ?? [])).toEqual(['bad'])
  })

  it('looks into the recovery phase', async () => {
    const role = `p.role({ disk: { value: null }, memory: { lost: false } }, {
      request(me, op) { if (op.value === 'v1') { me.disk.value = op.value; me.after('expire', 100) } me.ok(op, null) },
      timers: { expire(me) { me.memory.lost = me.disk.value; me.disk.value = null } } })`
    const failing = await oneNode(role, 'always: { kept: (w) => !w.all(node)[0].memory.lost }', ['v1'], [{ does: 'recover' }])
    // The request's delivery is not needed, since the client resends it in the recovery phase.
    expect(checkedSummary(failing).steps).toEqual([1, 3])
    expect(findConflict(failing)?.recovery.map(({ changes }) => changes.map(({ path }) => path))).toEqual([['disk.value', 'memory.lost']])
  })
})

it.each([
  ['no-bar', /receives finish [^*]*no change/],
  ['refuse-empty-cancel', /receives finish [^*]*no change/],
  ['undo-only-answered', /timer tick:[^*]*→ absent/],
])('shows the faulty step of %s, and no tick that only resends', async (bug, faulty) => {
  const text = checkedSummary(await load(bug)).lines.join('\n')
  expect(text).toMatch(faulty)
  expect(text).not.toMatch(/n1 fires the timer tick:\s+\S+ticks: \d → \d; sends reserve/)
})

it('shows what a timer has deleted in the step of a late message', async () => {
  expect(checkedSummary(await load('sweep-bars')).lines.join(' ')).toMatch(/timer sweep[^*]*barred → absent/)
})

it('keeps the part in which two long values differ', () => {
  const start = 'a '.repeat(60)
  expect(changeText({ path: 'disk.log', before: `${start}old`, after: `${start}new` })).toMatch(/old.* → .*new/)
})
