import type { EndpointId } from '../../protocol/machine.ts'
import type { DrawnRun, DrawnStep } from './drawn-run.ts'

type Run = Pick<DrawnRun, 'steps' | 'messages'>

export interface Timestamp {
  readonly lamport: number
  /** One entry for each process, in the order of the columns. */
  readonly vector: readonly number[]
}

/** Only a step that sends or receives has a timestamp. */
export function timestampsOf({ steps, messages }: Run, processes: readonly EndpointId[]): ReadonlyMap<DrawnStep, Timestamp> {
  const received = Map.groupBy(messages, ({ receive }) => receive)
  const sending = new Set(messages.map(({ send }) => send))
  const zero = { lamport: 0, vector: processes.map(() => 0) }
  const clocks = new Map<EndpointId | null, Timestamp>()
  const timestamps = new Map<DrawnStep, Timestamp>()
  for (const step of steps.filter((one) => received.has(one) || sending.has(one))) {
    const own = clocks.get(step.process) ?? zero
    const send = received.get(step)?.[0]?.send
    const carried = (send && timestamps.get(send)) ?? zero
    const vector = processes.map((id, at) => Math.max(own.vector[at] ?? 0, carried.vector[at] ?? 0) + Number(id === step.process))
    const timestamp = { lamport: Math.max(own.lamport, carried.lamport) + 1, vector }
    clocks.set(step.process, timestamp)
    timestamps.set(step, timestamp)
  }
  return timestamps
}

/** Returns the step and all that happened before it. */
export function causalPastOf({ steps, messages }: Run, last: DrawnStep): ReadonlySet<DrawnStep> {
  const received = Map.groupBy(messages, ({ receive }) => receive)
  const past = new Set([last])
  const reached = new Set<EndpointId | null>()
  for (const step of steps.toReversed()) {
    if (step.process === null || !(past.has(step) || reached.has(step.process))) continue
    past.add(step)
    reached.add(step.process)
    for (const { send } of received.get(step) ?? []) if (send !== null) past.add(send)
  }
  return past
}
