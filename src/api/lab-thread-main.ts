/** The worker thread that runs all labs of the TypeScript API in one process. `lab-thread.ts` is its other end. */
import { parentPort } from 'node:worker_threads'
import { bundledCourse } from '../course/bundled-course.ts'
import type { Lab } from '../lab/lab.ts'
import { openLabFor } from '../lab/open-lab.ts'
import { assert } from '../protocol/assert.ts'
import type { LabWarning } from '../report/warning.ts'
import { inProcessEnvironment } from './in-process-environment.ts'
import type { Call, FailureReport, FromLabThread, LabThreadMethods } from './lab-thread-messages.ts'

const FAILURE_EVENTS = 20
const IDLE_NOTE_MS = 20_000

interface OpenedLab {
  readonly lab: Lab
  readonly ending: { violated: FailureReport | null; readonly undecided: string[] }
  readonly postedWarnings: Set<LabWarning>
}

const labs = new Map<number, OpenedLab>()
const subscriptions = new Map<number, { readonly lab: Lab; unsubscribe(): void }>()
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

/** Names the labs that only a listener keeps alive, since a test that failed before `close` would otherwise hang without a word. */
const idleTimer = setTimeout(() => {
  if (runningCalls > 0) return
  for (const { lab } of subscriptions.values()) {
    if (namedLabs.has(lab)) continue
    namedLabs.add(lab)
    console.error(
      `splitbrain: the lab in ${lab.folder} is still open. This process cannot exit while the lab has an event listener. Call lab.close()`,
    )
  }
}, IDLE_NOTE_MS)

function openedLabOf(id: number): OpenedLab {
  const opened = labs.get(id)
  assert(opened !== undefined, 'the call refers to a lab that is not open')
  return opened
}

function labOf(id: number): Lab {
  return openedLabOf(id).lab
}

function failureReport(lab: Lab, actual: string): FailureReport {
  return { actual, events: lab.run.events.recent(FAILURE_EVENTS), folder: lab.folder }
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
  async open(id, options) {
    const lab = await openLabFor({ ...options, course: bundledCourse })
    const ending: OpenedLab['ending'] = { violated: null, undecided: [] }
    labs.set(id, { lab, ending, postedWarnings: new Set() })
    // The events tell of every rule, even one that a `reset` has since removed.
    lab.on('event', ({ type, failed, undecided, text = type }) => {
      if (type !== 'always' || failed !== true) return
      if (undecided === true) ending.undecided.push(text)
      else ending.violated ??= failureReport(lab, text)
    })
    // A lab also closes itself, when a `reset` fails.
    const onClosed = (): void => {
      postNewWarnings()
      post({ type: 'closed', lab: id, ending })
    }
    lab.stopped.addEventListener('abort', () => void lab.close().then(onClosed, onClosed), { once: true })
  },
  async ready(id) {
    await labOf(id).ready()
    return labOf(id).folder
  },
  do: (id, line) => labOf(id).do(line, { blocksInput: true }),
  async expect(id, expectation) {
    const lab = labOf(id)
    const { status, text } = await lab.expect(expectation)
    return status === 'ok' ? null : failureReport(lab, text ?? status)
  },
  check: (id, name) => labOf(id).check(name),
  exercised: (id) => labOf(id).exercised,
  env: (id, client) => inProcessEnvironment(labOf(id), client),
  async begin(id, client, line) {
    const lab = labOf(id)
    return { answer: await lab.do(line, { blocksInput: true }), transaction: transactionOf(lab, client) }
  },
  async doInTransaction(id, client, transaction, line) {
    const lab = labOf(id)
    return transaction !== 0 && transactionOf(lab, client) === transaction ? lab.do(line, { blocksInput: true }) : null
  },
  pause: (id, ms) => labOf(id).run.clock.delay(ms),
  subscribe(id, subscription, name) {
    const unsubscribe = labOf(id).on('event', (event) => {
      if (name === 'event' || event.type === name) post({ type: 'event', subscription, event })
    })
    subscriptions.set(subscription, { lab: labOf(id), unsubscribe })
  },
  unsubscribe(subscription) {
    subscriptions.get(subscription)?.unsubscribe()
    subscriptions.delete(subscription)
  },
  async close(id) {
    const { lab, ending } = openedLabOf(id)
    await lab.close()
    return ending
  },
  forget: (id) => void labs.delete(id),
  exit(exited) {
    // Handlers run in the order of their registration, so this one is the last.
    process.on('exit', () => {
      Atomics.store(exited, 0, 1)
      Atomics.notify(exited, 0)
    })
    process.exit()
  },
}

parentPort?.on('message', async ({ id, method, args }: Call) => {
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
})
