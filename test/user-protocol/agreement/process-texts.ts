/** Describes a process of any engine as text, so that a comparison includes the order of keys and the kind of each byte array. */

import { clusterOf } from '../../../src/protocol-sim/simulation.ts'
import type { ScheduleRun } from '../../../src/sim/schedule/schedule-run.ts'
import { stringifyData } from '../../../src/user-protocol/data-text.ts'
import type { InternedState } from '../../../src/user-protocol/interned/state.ts'
import type { Timer } from '../../../src/user-protocol/process-state.ts'

export function internedText(isUp: boolean, state: InternedState): string {
  return stringifyData([isUp, state.plain])
}

export function simulatedText(run: ScheduleRun, id: string): string {
  const { durable, memory, op } = clusterOf(run.test).fullStateOf(id)
  return stringifyData([run.world.process(id)?.state !== 'down', [durable.disk, memory, durable.sessions, { op }]])
}

/** Leaves out the deadline. */
export function timerText(name: string, { ms, repeats, data }: Timer): string {
  return stringifyData([name, repeats && ms, data])
}

export function simulatedTimers(run: ScheduleRun, id: string): [string, Timer][] {
  return Object.entries(clusterOf(run.test).fullStateOf(id).timers)
}
