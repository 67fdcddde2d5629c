/**
 * Turns the sampled states of a real run into steps of its trace. A sample can be older than the step at which it arrives. So the fields
 * that a shown step may have changed are unknown until the samples have caught up, and never contradict that step.
 */
import { isClient } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { ShownOperation } from '../model.ts'
import type { Trace, TraceMessage, TraceStep } from '../trace-model.ts'
import { COPY_PREFIX, type FocusEvents, ROW_FIELDS, STATUS_LAG_NS, type StatusSample } from './focus-events.ts'

const MAX_STATUS_STEPS = 240
/** Changes of a key's copies are shown at once if there are no more than this. */
const MAX_SHOWN_COPIES = 10

type State = StatusSample['state']

export interface ShownSteps {
  /** In the order of their times. */
  readonly steps: readonly TraceStep[]
  readonly operations: readonly ShownOperation[]
  /** The messages that have arrived. */
  readonly arrivals: readonly (Pick<TraceMessage, 'from' | 'to'> & { readonly left: number })[]
  /** The processes whose states are wanted. */
  readonly processes: readonly EndpointId[]
}

/** Each returned step belongs before the shown steps of the same time. */
export function sampledStates(shown: ShownSteps, events: FocusEvents): Pick<Trace, 'initialStates' | 'steps'> {
  const { samples, initialStates } = events
  const sightings = copySightings(shown, samples, initialStates)
  const moments = [...new Set([...shown.steps, ...sightings].map(({ atNs }) => atNs))].sort((a, b) => a - b)
  const initial: Record<EndpointId, State> = {}
  const steps: TraceStep[] = []
  for (const process of shown.processes) {
    const own = samples.filter((sample) => sample.process === process)
    const changes = changesOf(process, shown, events.sightings)
    let previous: State | undefined
    for (const [at, atNs] of moments.entries()) {
      const sampled = own.findLast((sample) => sample.atNs <= atNs)?.state ?? initialStates.get(process)
      if (sampled === undefined) continue
      const state = knownPart(sampled, changes, shown.operations, atNs)
      const sighting = sightings.find((step) => step.process === process && step.atNs === atNs)
      if (sighting !== undefined) steps.push({ ...sighting, state })
      else if (at === 0) initial[process] = state
      else if (JSON.stringify(state) !== JSON.stringify(previous))
        steps.push({ atNs, kind: 'event', process, text: `the known status of ${process} changes`, state, isRoutine: true })
      previous = state
    }
  }
  steps.sort((a, b) => a.atNs - b.atNs)
  // Without the first changes, the first states would stay in sight when they are out of date.
  return { initialStates: steps.length > MAX_STATUS_STEPS ? {} : initial, steps: steps.slice(-MAX_STATUS_STEPS) }
}

/** Returns a step for each sample that shows a new value of a node's copy. */
function copySightings(
  { steps, operations }: ShownSteps,
  samples: readonly StatusSample[],
  initialStates: ReadonlyMap<EndpointId, State>,
): readonly TraceStep[] {
  const lastNs = steps.at(-1)?.atNs ?? 0
  const latest = new Map(initialStates)
  const sightings = samples.flatMap(({ atNs, process, state }): TraceStep[] => {
    const before = latest.get(process) ?? {}
    latest.set(process, state)
    const [name, value] = Object.entries(state).find(([field]) => field.startsWith(COPY_PREFIX)) ?? []
    if (name === undefined || atNs > lastNs || before[name] === value) return []
    // The first sample of a copy is no change, unless one of the operations wrote that value.
    if (before[name] === undefined && !operations.some(({ written }) => written === value)) return []
    if (isWriteRecent(operations, atNs) && !isLatestValue(value, operations, atNs)) return []
    return [{ atNs, kind: 'event', process, text: `${process}'s ${name} is seen to be ${value ?? 'gone'}` }]
  })
  return sightings.length <= MAX_SHOWN_COPIES ? sightings : []
}

/** The times at which a shown step may have changed a process. */
interface Changes {
  /** A crash or an event that the process reports can change every field. */
  readonly statusNs: readonly number[]
  /** A message from another node can change its data. */
  readonly dataNs: readonly number[]
}

function changesOf(process: EndpointId, { steps, arrivals }: ShownSteps, sightings: ReadonlySet<TraceStep>): Changes {
  const own = steps.filter((step) => step.process === process && !sightings.has(step))
  return {
    statusNs: own.filter(({ kind }) => kind === 'crash' || kind === 'event').map(({ atNs }) => atNs),
    dataNs: arrivals.filter(({ from, to }) => to === process && !isClient(from)).map(({ left }) => left),
  }
}

function knownPart(sampled: State, { statusNs, dataNs }: Changes, operations: readonly ShownOperation[], atNs: number): State {
  const isRecent = (changeNs: number): boolean => changeNs <= atNs && atNs < changeNs + STATUS_LAG_NS
  if (statusNs.some(isRecent)) return { status: 'unknown' }
  const fields = Object.entries(sampled).filter(([, value]) => value !== undefined)
  if (!dataNs.some(isRecent) && !isWriteRecent(operations, atNs)) return Object.fromEntries(fields)
  const row = fields.filter(([name]) => ROW_FIELDS.includes(name))
  const copy = fields.filter(([name, value]) => name.startsWith(COPY_PREFIX) && isLatestValue(value, operations, atNs))
  return Object.fromEntries([...row, ...(copy.length > 0 ? copy : [['data', 'unknown']])])
}

/** A write counts for every node, since its messages may be hidden or not recorded. */
function isWriteRecent(operations: readonly ShownOperation[], atNs: number): boolean {
  return operations.some(({ isRead, beginNs, endNs }) => !isRead && beginNs <= atNs && atNs < (endNs ?? beginNs) + STATUS_LAG_NS)
}

/** A copy that has the value of the latest write cannot be older than that write. */
function isLatestValue(value: unknown, operations: readonly ShownOperation[], atNs: number): boolean {
  const written = operations.findLast(({ isRead, beginNs }) => !isRead && beginNs <= atNs)?.written
  return written !== undefined && written === value
}
