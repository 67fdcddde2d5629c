/** The worker thread that runs the real, or the simulated, labs of the TypeScript API. `lab-thread.ts` is its other end. */
import { parentPort } from 'node:worker_threads'
import type { Lab } from '../lab/lab.ts'
import { assert } from '../protocol/assert.ts'
import { type Random, seededRandom } from '../protocol/random.ts'
import type { LabWarning } from '../report/warning.ts'
import type { HostedLab } from '../simulated-lab/open-simulated.ts'
import { inProcessEnvironment } from './in-process-environment.ts'
import { openHostedLab } from './lab-host.ts'
import { failureReport, LabJudge } from './lab-judge.ts'
import type { Call, FromLabThread, LabThreadMethods, ToLabThread } from './lab-thread-messages.ts'

const IDLE_NOTE_MS = 20_000

interface OpenedLab extends HostedLab {
  /** The source of the pauses between the attempts of a transaction. */
  readonly backoff: Random
  readonly judge: LabJudge
  readonly postedWarnings: Set<LabWarning>
}

const labs = new Map<number, OpenedLab>()
const subscriptions = new Map<number, { readonly host: HostedLab; unsubscribe(): void }>()
const pendingPings: (() => void)[] = []
const namedLabs = new WeakSet<Lab>()
const transactionNumbers = new WeakMap<object, number>()
let transactionCount = 0
let runningCalls = 0

function post(message: FromLabThread): void {
  try {
    parentPort?.postMessage(message)
  } catch {
    // An event of a user's protocol may hold something that cannot be cloned, such as a function. It is sent as the event file has it.
    parentPort?.postMessage(JSON.parse(JSON.stringify(message)))
  }
}

function pingCaller(): Promise<void> {
  post({ type: 'ping' })
  return new Promise((resolve) => pendingPings.push(resolve))
}

/** Names the labs that only a listener keeps alive, since a test that failed before `close` would otherwise hang without a word. */
const idleTimer = setTimeout(() => {
  if (runningCalls > 0) return
  for (const { host } of subscriptions.values()) {
    const { lab } = host
    if (namedLabs.has(lab)) continue
    namedLabs.add(lab)
    const advice = host.simulation() === null ? '' : ". To wait for an event of a simulated lab, let time pass with lab.do('wait 5s')"
    console.error(
      `splitbrain: the lab in ${lab.folder} is still open. This process cannot exit while the lab has an event listener. Call lab.close()${advice}`,
    )
  }
}, IDLE_NOTE_MS)

function openedLabOf(id: number): OpenedLab {
  const opened = labs.get(id)
  assert(opened !== undefined, 'the call refers to a lab that is not open')
  return opened
}

/** Runs a call that may take time. */
function runOn<T>(id: number, work: (lab: Lab) => Promise<T>): Promise<T> {
  const { lab, run } = openedLabOf(id)
  return run(() => work(lab))
}

/** Answers a call that only reads, so that no time passes on a simulated computer. */
function readFrom<T>(id: number, read: (host: HostedLab) => T): T {
  const host = openedLabOf(id)
  host.waitForCaller()
  return read(host)
}

/** Called before each reply, so that the caller has a command's warnings when it gets the answer. */
function postNewWarnings(): void {
  for (const [id, { lab, postedWarnings }] of labs) {
    for (const warning of lab.session.warnings) {
      if (postedWarnings.has(warning)) continue
      postedWarnings.add(warning)
      post({ type: 'warning', lab: id, warning })
    }
  }
}

/** Returns the number of the client's open transaction, or 0 if it has none. */
function transactionOf(lab: Lab, client: string): number {
  const open = lab.run.history.recorder.openTransactions.get(client)
  if (open === undefined) return 0
  if (!transactionNumbers.has(open)) transactionNumbers.set(open, ++transactionCount)
  return transactionNumbers.get(open) ?? 0
}

const methods: LabThreadMethods = {
  async open(id, { checks, ...options }) {
    const host = await openHostedLab(options, pingCaller)
    const { lab } = host
    const judge = new LabJudge(host, { modeChecks: checks !== 'none' })
    labs.set(id, { ...host, judge, postedWarnings: new Set(), backoff: seededRandom(`${lab.run.options.seed}/backoff`) })
    // A lab also closes itself, when a `reset` fails.
    const onClosed = (): void => {
      postNewWarnings()
      post({ type: 'closed', lab: id, ending: judge.ending })
    }
    lab.stopped.addEventListener('abort', () => void host.run(() => lab.close()).then(onClosed, onClosed), { once: true })
    host.onFailure(onClosed)
  },
  ready: (id) =>
    runOn(id, async (lab) => {
      await lab.ready()
      await openedLabOf(id).judge.prepareCluster()
      return lab.folder
    }),
  do: (id, line) => runOn(id, (lab) => lab.do(line, { blocksInput: true })),
  command: (id, line) =>
    runOn(id, async (lab) => {
      const answer = await lab.do(line, { blocksInput: true })
      const { judge } = openedLabOf(id)
      judge.onAnswer(line, answer)
      // The command may have started a new cluster.
      await judge.prepareCluster()
      return answer
    }),
  async expect(id, expectation) {
    const { status, text } = await runOn(id, (lab) => lab.expect(expectation))
    return status === 'ok' ? null : failureReport(openedLabOf(id), expectation, text ?? status)
  },
  async check(id, name, isFinal) {
    const verdict = await runOn(id, (lab) => (isFinal ? lab.finalCheck(name) : lab.check(name)))
    const simulated = openedLabOf(id).simulation()
    return simulated === null ? verdict : { ...verdict, simulated }
  },
  exercised: (id) => readFrom(id, ({ lab }) => lab.exercised),
  simulation: (id) => readFrom(id, (host) => host.simulation()),
  env: (id, client) => runOn(id, (lab) => inProcessEnvironment(lab, client)),
  begin: (id, client, line) =>
    runOn(id, async (lab) => ({ answer: await lab.do(line, { blocksInput: true }), transaction: transactionOf(lab, client) })),
  doInTransaction: (id, client, transaction, line) =>
    runOn(id, async (lab) =>
      transaction !== 0 && transactionOf(lab, client) === transaction ? lab.do(line, { blocksInput: true }) : null,
    ),
  pause: (id, maxMs) => runOn(id, (lab) => lab.run.clock.delay(openedLabOf(id).backoff.next() * maxMs)),
  subscribe(id, subscription, name) {
    const host = openedLabOf(id)
    const unsubscribe = host.lab.on('event', (event) => {
      // A listener that reacts with commands would disturb the final checks.
      if (host.judge.isEnding || (name !== 'event' && event.type !== name)) return
      post({ type: 'event', subscription, event })
      host.waitForCaller()
    })
    subscriptions.set(subscription, { host, unsubscribe })
  },
  unsubscribe(subscription) {
    subscriptions.get(subscription)?.unsubscribe()
    subscriptions.delete(subscription)
  },
  async close(id) {
    const { lab, judge, run } = openedLabOf(id)
    await run(() => judge.checkLastCluster().finally(() => lab.close()))
    return judge.ending
  },
  abort: (id) => runOn(id, (lab) => lab.close()),
  forget(id) {
    labs.get(id)?.dispose()
    labs.delete(id)
  },
  exit(exited) {
    // Handlers run in the order of their registration, so this one is the last.
    process.on('exit', () => {
      Atomics.store(exited, 0, 1)
      Atomics.notify(exited, 0)
    })
    process.exit()
  },
}

async function answer({ id, method, args }: Call): Promise<void> {
  runningCalls++
  try {
    const value: unknown = await Reflect.apply(methods[method], methods, args)
    postNewWarnings()
    post({ type: 'returned', id, value })
  } catch (thrown) {
    const error = thrown instanceof Error ? thrown : new Error(String(thrown))
    const fields = Object.fromEntries(Object.entries(error).filter(([, value]) => typeof value === 'string' || typeof value === 'number'))
    post({ type: 'threw', id, error, fields })
  }
  runningCalls--
  idleTimer.refresh()
}

parentPort?.on('message', (message: ToLabThread) => (message === 'pong' ? pendingPings.shift()?.() : answer(message)))
