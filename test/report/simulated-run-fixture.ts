/** A fixture: the saved steps of a stale read. n1 takes a write, its copy for n2 never arrives, and n2 answers a read after a restart. */
import { formatSavedSteps, type SavedSteps } from '../../src/events/saved-steps.ts'
import type { Step, StepMessage } from '../../src/events/step-types.ts'
import { EVIL } from './complete-run-fixture.ts'
import { operation, runFolder, started } from './run-folder-builder.ts'

const message = (from: string, to: string, type: string, body = {}, nth = 1): StepMessage => ({ from, to, type, nth, body, sentIn: 0 })

function step(process: string, kind: Step['kind'], text: string, more: Partial<Step> = {}): Step {
  return { number: 0, atUs: 0, kind, process, text, handlers: [], changes: [], sent: [], notes: [], state: null, ...more }
}

/** Step n happens at n seconds. Between the crash and the restart, n1 sends `beats` heartbeats in vain. */
export function staleReadSteps(beats = 30): SavedSteps {
  const [put, copy] = [message('c1', 'n1', 'put', { value: EVIL }), message('n1', 'n2', 'copy', { value: EVIL })]
  const [get, reply] = [message('c2', 'n2', 'get'), message('n2', 'c2', 'reply', { value: null })]
  const [empty, written] = [{ value: null }, { value: EVIL }]
  const beat = (_: unknown, i: number): Step =>
    step('n1', 'timer', 'n1 fires the timer beat', {
      state: written,
      sent: [{ ...message('n1', 'n2', 'beat', {}, i + 1), isRoutine: true }],
    })
  const steps = [
    step('c1', 'invoke', 'c1 begins put x', { sent: [put] }),
    step('n1', 'deliver', `n1 receives put ${EVIL} from c1`, {
      ...{ message: put, sent: [copy], state: written, notes: [EVIL] },
      ...{
        changes: [{ path: 'value', before: null, after: EVIL }],
        handlers: [{ cause: 'receives put from c1', input: 'message', source: 'store.ts:12' }],
      },
    }),
    step('n2', 'crash', 'n2 crashes', { state: empty }),
    ...Array.from({ length: beats }, beat),
    step('n2', 'restart', 'n2 restarts', { state: empty }),
    step('c2', 'invoke', 'c2 begins get x', { sent: [get], state: { busy: true } }),
    step('n2', 'deliver', 'n2 receives get from c2', { message: get, sent: [reply], state: empty }),
    step('c2', 'deliver', 'c2 receives reply from n2', { message: reply, state: { busy: false }, notes: ['get x ends: ok null'] }),
  ].map((one, at) => ({ ...one, number: at + 1, atUs: (at + 1) * 1e6 }))
  const witness = operation(steps.length - 2, steps.length, { client: 'c2', f: 'get', value: null }) as never
  return {
    version: 1,
    starts: ['n1', 'n2'].map((id) => step(id, 'start', `${id} starts`, { state: empty })),
    steps,
    shrunkFrom: 5_000,
    violation: { rule: `fresh ${EVIL}`, why: `c2 missed ${EVIL}`, witness },
    cause: { setting: 'reads: any', why: 'a backup answers reads' },
  }
}

export function simulatedRun(steps = formatSavedSteps(staleReadSteps())): string {
  return runFolder({ events: [started()], steps })
}
