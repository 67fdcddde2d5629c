/**
 * Computes logical clocks, causal pasts and quorums from the messages that a diagram draws. The clocks in the run's datagrams also count
 * heartbeats, so a student could not check them against the arrows.
 *
 * Lamport, "Time, clocks, and the ordering of events in a distributed system" (1978); Fidge and Mattern (1988) for vector clocks.
 */
import { isClient } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { groupBy } from '../../util/group-by.ts'
import type { DrawnMessage, DrawnRun, DrawnStep } from './drawn-run.ts'

type Run = Pick<DrawnRun, 'steps' | 'messages'>

export interface Timestamp {
  readonly lamport: number
  /** One entry for each process, in the order of the columns. */
  readonly vector: readonly number[]
}

/** Only a step that sends or receives has a timestamp. */
export function timestampsOf({ steps, messages }: Run, processes: readonly EndpointId[]): ReadonlyMap<DrawnStep, Timestamp> {
  const received = groupBy(messages, ({ receive }) => receive)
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
  const received = groupBy(messages, ({ receive }) => receive)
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

/**
 * Returns the replies that a node had when it answered a client or was elected: the first from each node that it had asked since its
 * latest broadcast. An answer counts only a broadcast after the client's request. A node that has one peer left sends a single message.
 */
export function quorumRepliesOf({ steps, messages }: Run): ReadonlySet<DrawnMessage> {
  const positions = new Map<DrawnStep | null, number>(steps.map((step, at) => [step, at]))
  const sentAt = ({ send }: DrawnMessage): number => positions.get(send) ?? -1
  const receivedAt = ({ receive }: DrawnMessage): number => positions.get(receive) ?? Number.POSITIVE_INFINITY
  const betweenNodes = messages.filter(({ from, to }) => !isClient(from) && !isClient(to))
  const repliesBefore = (node: EndpointId | null, decidedAt: number, askedAt: number): readonly DrawnMessage[] => {
    const own = betweenNodes.filter((one) => one.from === node && sentAt(one) >= askedAt && sentAt(one) < decidedAt)
    const broadcast = [...groupBy(own, sentAt).values()].findLast((together) => together.length > 1)?.[0] ?? own.at(-1)
    const requests = broadcast === undefined ? [] : own.filter((one) => sentAt(one) >= sentAt(broadcast))
    const answers = (reply: DrawnMessage): boolean => requests.some((one) => one.to === reply.from && receivedAt(one) <= sentAt(reply))
    const replies = betweenNodes.filter((one) => one.to === node && receivedAt(one) <= decidedAt && answers(one))
    return [...groupBy(replies, ({ from }) => from).values()].flatMap((ofNode) => ofNode.slice(0, 1))
  }
  const ofAnswers = messages.flatMap((answer) => {
    const request = messages.findLast((one) => one.from === answer.to && one.to === answer.from && receivedAt(one) <= sentAt(answer))
    return isClient(answer.to) && request !== undefined ? repliesBefore(answer.from, sentAt(answer), receivedAt(request)) : []
  })
  const ofElections = steps.flatMap(({ process, isElected }, at) => (isElected ? repliesBefore(process, at, 0) : []))
  return new Set([...ofAnswers, ...ofElections])
}
