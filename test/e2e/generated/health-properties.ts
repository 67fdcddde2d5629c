/** The three rules of the health, checked at every moment of a lab. The oracle is what the screen shows of processes, disks and links. */
import { isServedBy } from '../../../src/checkers/availability.ts'
import type { ImpairedLink, LabEvent, SampledStatusRow } from '../../../src/events/event-types.ts'
import { nodeIds } from './arbitraries.ts'
import type { LabRun } from './run-labs.ts'

/** The screen's samples show a change at most this late. */
const SAMPLE_LAG_NS = 300e6
/** Longer than an election, and than the two seconds for which the lab tolerates failures. */
export const FAILING_NS = 3.5e9
const MIN_FAILURES = 3

interface Period {
  readonly fromNs: number
  readonly toNs: number
  readonly text: string
}

const seconds = (ns: number): string => `${(ns / 1e9).toFixed(3)}s`

function healthPeriods({ events }: LabRun): (Period & { readonly state: unknown })[] {
  const changes = events.filter(({ type, which }) => type === 'health' && which === 'observed')
  return changes.map(({ time, state, why }, at) => ({
    fromNs: time,
    toNs: changes[at + 1]?.time ?? events.at(-1)?.time ?? time,
    state,
    text: `${state}: ${why}`,
  }))
}

/** A node that joins is no member for a part of its time, so it is left out. */
function failuresIn({ lab: { plan } }: LabRun, rows: readonly SampledStatusRow[], links: readonly ImpairedLink[]): string[] {
  const nodes = nodeIds(plan.nodes)
  const processes = rows.filter(({ id }) => nodes.includes(id) || !id.startsWith('n'))
  const isBlocked = ({ cut, held, loss }: ImpairedLink): boolean => cut || held === true || loss === 1
  const isCut = (a: string, b: string): boolean =>
    links.some((link) => isBlocked(link) && [link.from, link.to].sort().join() === [a, b].sort().join())
  const isNeeded = (a: string, b: string): boolean => {
    if (plan.mode === 'jobs') return nodes.includes(a) !== nodes.includes(b)
    return plan.mode !== 'primary' || !nodes.includes(a) || !nodes.includes(b) || nodes.every((id) => id === a || isCut(a, id))
  }
  return processes.flatMap(({ id, state, disk }) => [
    ...(state === 'live' || state === 'starting' ? [] : [`${id} down`]),
    ...(/full|fails|slow 4/.test(disk ?? '') ? [`${id} disk`] : []),
    ...processes.flatMap((other) => (isCut(id, other.id) && isNeeded(id, other.id) ? [`${id} cut from ${other.id}`] : [])),
  ])
}

/** A sample can show a fault that is still being applied, such as a power cut, which stops the process before it kills it. */
function afterFaultAt({ events }: LabRun, timeNs: number): number {
  return events.find(({ type, beganNs, time }) => type === 'fault' && Number(beganNs) <= timeNs && timeNs < time)?.time ?? timeNs
}

function failurePeriods(run: LabRun): Period[] {
  const rows = new Map<string, SampledStatusRow>()
  let links: readonly ImpairedLink[] = []
  const open = new Map<string, number>()
  const periods: Period[] = []
  const closeAllBut = (current: readonly string[], toNs: number): void => {
    for (const [text, fromNs] of open) if (!current.includes(text) && open.delete(text)) periods.push({ fromNs, toNs, text })
  }
  for (const { type, time, faces, bent } of run.events.filter(({ type }) => type === 'faces' || type === 'links')) {
    if (type === 'links') links = bent as ImpairedLink[]
    else for (const row of faces as SampledStatusRow[]) rows.set(row.id, row)
    const current = failuresIn(run, [...rows.values()], links)
    closeAllBut(current, time)
    for (const text of current) if (!open.has(text)) open.set(text, afterFaultAt(run, time))
  }
  closeAllBut([], run.events.at(-1)?.time ?? 0)
  return periods
}

export function neverHealthyInFailure(run: LabRun): string[] {
  const failures = failurePeriods(run)
  return healthPeriods(run).flatMap((health) => {
    const overlaps = ({ fromNs, toNs }: Period): boolean => Math.max(fromNs, health.fromNs) < Math.min(toNs - SAMPLE_LAG_NS, health.toNs)
    const failure = health.state === 'healthy' ? failures.find(overlaps) : undefined
    return failure === undefined
      ? []
      : [`"${health.text}" from ${seconds(health.fromNs)}, but ${failure.text} from ${seconds(failure.fromNs)}`]
  })
}

/** No `healthy` period contains a long series of failures of the load's requests. */
export function clientsOverruleProbe(run: LabRun): string[] {
  const outcomes = run.history.filter(({ type, client }) => type !== 'invoke' && client?.startsWith('l'))
  return healthPeriods(run).flatMap(({ state, fromNs, toNs, text }) => {
    let failedNs: number[] = []
    for (const outcome of state === 'healthy' ? outcomes.filter(({ time }) => time > fromNs && time < toNs) : []) {
      failedNs = isServedBy(outcome) ? [] : [...failedNs, outcome.time]
      const [firstNs = outcome.time] = failedNs
      if (failedNs.length >= MIN_FAILURES && outcome.time - firstNs >= FAILING_NS)
        return [`"${text}" while all requests failed from ${seconds(firstNs)} to ${seconds(outcome.time)}`]
    }
    return []
  })
}

/** Each reason, also one that changes within a state, names only failures that existed. */
export function reasonsWereSeen(run: LabRun): string[] {
  const hasFaultBefore = (timeNs: number, kinds: RegExp): boolean =>
    run.events.some(({ type, time, text }) => type === 'command' && time <= timeNs && kinds.test(text ?? ''))
  const hasFailureBefore = (timeNs: number): boolean =>
    run.history.some(({ type, time }) => (type === 'fail' || type === 'info') && time <= timeNs)
  const isUnfounded = ({ time, why }: LabEvent): boolean => {
    const text = String(why)
    if (/clients are served|through any node/.test(text)) return true
    if (/\b(writes|reads|requests) fail/.test(text)) return !hasFailureBefore(time)
    if (/\bdisks? of\b/.test(text)) return !hasFaultBefore(time, /disk|chaos/)
    return /\bcut off\b/.test(text) && !hasFaultBefore(time, /partition|isolate|cut|hold|link|chaos/)
  }
  const reasons = run.events.filter(({ type, which }) => type === 'cluster' || (type === 'health' && which === 'observed'))
  return reasons.filter(isUnfounded).map(({ time, why }) => `"${why}" at ${seconds(time)}`)
}
