/** Tests that a job gives the right result or fails with a reason, whatever state its coordinators lose. Runs in virtual time. */
import { expect, test } from 'vitest'
import { MapReduceCoordinator } from '../../../../src/modes/jobs/mapreduce/coordinator/coordinator.ts'
import { coordinatorIds } from '../../../../src/modes/jobs/mapreduce/coordinator/coordinator-ids.ts'
import { asCoordinatorStatus } from '../../../../src/modes/jobs/mapreduce/coordinator/coordinator-status.ts'
import { JobSubmission } from '../../../../src/modes/jobs/mapreduce/job-submission.ts'
import { MapReduceWorker, type TaskExecutor } from '../../../../src/modes/jobs/mapreduce/worker/worker.ts'
import { jobs } from '../../../../src/modes/jobs/mode.ts'
import { LiveJobsOptions } from '../../../../src/modes/jobs/settings.ts'
import { MapReduceInvariantChecker } from '../../../../src/modes/jobs/sim/mapreduce-invariants.ts'
import type { ControllerHost } from '../../../../src/modes/shared/controller/controller-interfaces.ts'
import { type DiskLossNotice, Rebootstrap } from '../../../../src/modes/shared/controller/rebootstrap.ts'
import { Timers } from '../../../../src/modes/shared/timers.ts'
import type { EndpointId, Message } from '../../../../src/protocol/machine.ts'
import { seededRandom } from '../../../../src/protocol/random.ts'
import { SECOND } from '../../../../src/protocol/time.ts'
import { DirectedCluster } from '../../../../src/sim/directed/directed-cluster.ts'

const TERMS = { request: 'r1', functions: 'count', reducers: 1, combine: false, files: null, out: null }
const SPEC = { ...TERMS, lines: ['a'] }

function wipedDuringJob(coordinator: 'one' | 'raft', wiped: readonly EndpointId[], tasksDone: number) {
  const monitor = () => new MapReduceInvariantChecker(coordinatorIds(coordinator), true)
  const settings = { coordinator, work: '100ms,200ms,300ms' }
  const scene = new DirectedCluster({ mode: jobs, seed: 1, bug: 'none', nodes: ['n1', 'n2', 'n3'], settings, createChecker: monitor })
  const { world } = scene
  const job = scene.send('c1', 'job', 'count', 'usual', { options: { lines: 'aba abc cd' }, timeoutMs: 600_000 })
  const done = () => world.helpers.map((one) => asCoordinatorStatus(one.inspect({ what: 'status' }))?.tasks.filter(({ isDone }) => isDone))
  scene.until('enough tasks were done', () => done().some((tasks) => (tasks?.length ?? 0) >= tasksDone))
  for (const helper of world.helpers.filter(({ id }) => wiped.includes(id))) {
    world.crash(helper, false)
    world.wipe(helper)
    world.restart(helper)
  }
  world.runUntil(world.now() + 10 * SECOND, () => scene.hasResult(job))
  return scene.resultOf(job)
}

test.each([1, 2, 3, 4, 5])('a job is rerun if the task table is lost after %i of 5 tasks', (tasksDone) => {
  const result = { outcome: 'ok', value: 'a 3, b 2, c 2, d 1' }
  expect(wipedDuringJob('one', ['q0'], tasksDone)).toMatchObject(result)
  expect(wipedDuringJob('raft', ['q0', 'q1', 'q2'], tasksDone)).toMatchObject(result)
})

test.each(['q0', 'q1', 'q2'])('a replicated coordinator survives the loss of the disk of %s', (id) => {
  expect(wipedDuringJob('raft', [id], 3)).toMatchObject({ outcome: 'ok' })
})

test('a job fails with recovery advice if two of three coordinators lost their disks', () => {
  const why = 'q0 and q2 lost their disks, so no coordinator can be elected: wipe and restart all of q0 q1 q2'
  expect(wipedDuringJob('raft', ['q0', 'q2'], 1)).toMatchObject({ outcome: 'fail', why, details: { cause: 'lost-disks' } })
})

test('the failure of a restarted job mentions the restart', () => {
  const results: unknown[] = []
  const request = new JobSubmission({
    ...{ spec: SPEC, coordinators: ['q0'], timers: new Timers(), silenceUs: () => SECOND },
    ...{ send: () => undefined, end: (result: unknown) => results.push(result) },
  })
  const told = { type: 'job-told', request: 'r1', value: '', counts: {} }
  request.receive('q0', { ...told, execution: 'first', state: 'waiting', why: '' })
  request.receive('q0', { ...told, execution: 'second', state: 'failed', why: 'out.txt is there already' })
  expect(results).toMatchObject([
    { why: 'the coordinator lost this job and started it again, but the new run failed: out.txt is there already' },
  ])
})

test('late orders do not make a worker delete the files of the running job', () => {
  const forgotten: string[] = []
  const nothing = (): void => undefined
  const hands: TaskExecutor = {
    run: () => nothing,
    readChunk: nothing,
    storeChunk: nothing,
    discardJob: ({ request }) => void forgotten.push(request),
  }
  const timers = new Timers()
  const worker = new MapReduceWorker({
    id: 'n1',
    coordinators: ['q0'],
    timers,
    silenceUs: () => SECOND,
    executorFor: () => hands,
    send: nothing,
  })
  const order = (execution: string | null, retired: string | null): string | null => {
    worker.receive('q0', { type: 'orders', terms: execution && { ...TERMS, request: execution }, tasks: [], over: [], retired })
    return worker.status.execution
  }
  expect([order('new', null), order('old', null), order(null, 'old'), forgotten]).toEqual(['new', 'new', 'new', []])
  expect([order('next', 'new'), order(null, 'next'), forgotten]).toEqual(['next', null, ['new', 'next']])
})

test('a worker that waits for a partition and misses the end of the job reports, until it is told', () => {
  const [timers, sent] = [new Timers(), [] as string[]]
  const worker = new MapReduceWorker({
    ...{ id: 'n1', coordinators: ['q0'], timers, silenceUs: () => SECOND },
    executorFor: () => ({ discardJob: () => undefined }) as unknown as TaskExecutor,
    send: (to, { type }) => void sent.push(`${type} to ${to}`),
  })
  const sentInNextMinute = (): string[] => {
    sent.length = 0
    timers.nowUs += 60 * SECOND
    timers.runDue()
    return sent
  }
  const reduce = { attempt: 2, kind: 'reduce', number: 1, before: 0, lines: null, sources: [[1, 'n2']] }
  worker.receive('q0', { type: 'orders', terms: TERMS, tasks: [reduce], over: [], retired: null })
  expect(worker.status.doing).toEqual(['reduce 1'])
  expect(sentInNextMinute()).toEqual(['report to q0'])
  expect(sentInNextMinute()).toEqual(['report to q0'])
  worker.receive('q0', { type: 'orders', terms: null, tasks: [], over: [], retired: TERMS.request })
  expect([worker.status.doing, sentInNextMinute()]).toEqual([[], []])
})

/** Sets up a coordinator with one worker, and a log of what the coordinator persists and sends. */
function alone() {
  const log: (Message & Record<string, unknown>)[] = []
  const keeper: ControllerHost = {
    ...{ isDurable: true, emit: () => undefined, persist: () => void log.push({ type: 'kept' }) },
    sendWhenDurable: (_to, message, asDecider) => void log.push({ ...message, asDecider }),
  }
  const coordinator = new MapReduceCoordinator({ nodes: ['n1'], bug: 'none', random: seededRandom('q0') }, keeper, new LiveJobsOptions({}))
  coordinator.activate(null, false)
  let nowUs = 0
  const step = (from: EndpointId, message: unknown, afterUs = 1): typeof log => {
    nowUs += afterUs
    coordinator.setTime(nowUs)
    coordinator.receive(from, message)
    coordinator.decide()
    return log.splice(0)
  }
  const ask = (request: string) => step('c0', { type: 'change', request, attempt: 1, f: 'job', spec: { ...SPEC, request } })
  const report = (fields: object = {}, afterUs = 1) =>
    step('n1', { type: 'report', life: 1, execution: coordinator.status.execution, ended: [], missing: [], ...fields }, afterUs)
  return { coordinator, step, ask, report }
}

test('only a confirmed leader retires an unknown execution', () => {
  expect(alone().report({ execution: 'unknown' })).toMatchObject([{ type: 'orders', retired: 'unknown', asDecider: true }])
})

test('the task table is persisted before a worker is sent its task', () => {
  const { ask, report } = alone()
  ask('r1')
  expect(report()).toMatchObject([{ type: 'kept' }, { type: 'orders', tasks: [{ attempt: 1, kind: 'map' }] }])
})

test('a client whose reply was lost still gets it after the next job has begun', () => {
  const { ask, report } = alone()
  ask('r1')
  report()
  report({ ended: [{ attempt: 1, output: null, failure: 'map threw' }] })
  ask('r2')
  expect(ask('r1')).toMatchObject([{ type: 'job-told', request: 'r1', state: 'failed', why: 'map threw' }])
})

test('a late request does not restart a cancelled job, and a job that no client polls is stopped', () => {
  const { coordinator, step, ask, report } = alone()
  ask('r1')
  step('c0', { type: 'drop-job', request: 'r1' })
  ask('r1')
  expect(coordinator.status.state).toBe('idle')
  ask('r2')
  step('c0', { type: 'drop-job', request: 'r1' })
  report({}, 9 * SECOND)
  expect(coordinator.status.state).toBe('map')
  report({}, 2 * SECOND)
  expect(coordinator.status.state).toBe('idle')
})

test('a paused coordinator does not count its own pause as worker silence', () => {
  const { coordinator, step, ask, report } = alone()
  ask('r1')
  report()
  step('c0', null, 2 * SECOND)
  expect(coordinator.status.tasks[0]?.attempts).toEqual([[1, 'n1', 1, 'running']])
  for (let i = 0; i < 4; i++) step('c0', null, SECOND / 4)
  expect(coordinator.status.tasks[0]?.attempts).toEqual([[1, 'n1', 1, 'lost']])
})

test('a coordinator that re-bootstrapped the group and then restarted still lets the others join', () => {
  const [restarted, waiting] = [new Rebootstrap('q0', ['q0', 'q1']), new Rebootstrap('q1', ['q0', 'q1'])]
  const loss = waiting.notice(2) as DiskLossNotice
  expect(restarted.replyTo('q1', loss, false)).toBeNull()
  expect(waiting.receive('q0', restarted.replyTo('q1', loss, true) as DiskLossNotice, 2)).toBe(true)
})

function runJob(settings: Readonly<Record<string, string>>, prepare: (scene: DirectedCluster) => void = () => undefined) {
  const monitor = () => new MapReduceInvariantChecker(['q0'], settings.backups !== 'off')
  const scene = new DirectedCluster({ mode: jobs, seed: 1, bug: 'none', nodes: ['n1', 'n2', 'n3'], settings, createChecker: monitor })
  prepare(scene)
  const { value, facts } = scene.sendAndWait('c1', 'job', 'count', 'usual', { options: { lines: 'aba abc cd', reducers: '1' } })
  return { value, runs: facts?.runs, tookUs: scene.world.now() }
}

test('a map task is rerun elsewhere if its output cannot be fetched, although its worker still reports', () => {
  const result = runJob({ backups: 'off' }, (scene) => scene.cut(['n3'], ['n1', 'n2']))
  expect(result).toMatchObject({ value: 'a 3, b 2, c 2, d 1', runs: 5 })
})

test('only a slow task gets a backup, and the job does not wait for the slow worker', () => {
  expect(runJob({ work: '400ms,400ms,700ms' }).runs).toBe(4)
  const { runs, tookUs } = runJob({ work: '20ms,20ms,10s' })
  expect(runs).toBe(5)
  expect(tookUs).toBeLessThan(SECOND)
})
