/** Proposes the scripts from which the shrinking may begin, the most promising first. */
import type { HistoryEvent } from '../../history/event-types.ts'
import { initialNodeIds } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { RecordedRequest, Recording } from './recording.ts'
import { type Line, linesOf, mapLines, type Script } from './script.ts'
import { faultsInForce, renamed, type Step } from './steps.ts'
import type { Violation } from './violation.ts'

/** The commands of chaos that follow each other this closely belong to one episode. */
const EPISODE_GAP_MS = 20
const NEAREST_EPISODES = 3
/** How long a load runs before the first fault, and after the violation. */
const MARGIN_MS = 500
const MAX_TAIL_MS = 3_000
const MAX_REQUESTS = 40

export interface FirstScripts {
  /** These keep the load, or the requests that were typed. */
  readonly asRecorded: readonly Script[]
  /** These have single requests in place of the load. */
  readonly withoutLoad: readonly Script[]
}

export function firstScripts(recording: Recording, violation: Violation): FirstScripts {
  const invoked = violation.witness.filter(({ type }) => type === 'invoke').map(({ time }) => time)
  const witness = recording.requests.filter(({ timeNs }) => invoked.includes(timeNs))
  const span = spanOf(violation.witness, witness, recording)
  const typed = recording.commands.filter((step) => !step.isByChaos && step.beginMs <= span.knownMs)
  const windows = windowsOf(recording.commands, span)
  const named = (lines: readonly Line[], tailMs: number): Script[] => namings({ lines, tailMs, usesRoles: false }, recording)
  const asRecorded = windows.flatMap((window) => {
    const steps = [...typed, ...window]
    const tailMs = Math.min(MAX_TAIL_MS, Math.max(0, span.endMs - Math.max(...steps.map(({ endMs }) => endMs))) + MARGIN_MS)
    const isWhole = steps.length === recording.commands.filter(({ beginMs }) => beginMs <= span.knownMs).length
    return named(pinned(linesOf(steps, isWhole || recording.limitsFaults), violation), Math.round(tailMs))
  })
  const others = typed.filter(({ kind }) => kind !== 'load')
  const withoutLoad = windows.flatMap((window) =>
    requestChoices(recording, witness, [...others, ...window], span).flatMap((requests) =>
      named(pinned(linesOf([...others, ...window, ...requests], recording.limitsFaults), violation), 0),
    ),
  )
  return { asRecorded, withoutLoad: others.length === typed.length ? [] : withoutLoad }
}

/** When the violation came about. `knownMs` is the time by which it was certain. */
interface Span {
  readonly endMs: number
  readonly knownMs: number
}

function spanOf(events: readonly HistoryEvent[], witness: readonly RecordedRequest[], { noticedMs, commands }: Recording): Span {
  const finalMs = witness.find(({ isFinal }) => isFinal)?.beginMs ?? Number.POSITIVE_INFINITY
  const times = events.map(({ time }) => time / 1e6)
  const early = times.filter((ms) => ms < finalMs)
  const endMs = early.at(-1) ?? noticedMs ?? commands.at(-1)?.endMs ?? 0
  return { endMs, knownMs: times.at(-1) ?? noticedMs ?? Number.POSITIVE_INFINITY }
}

/** Returns choices among the commands of chaos: each episode near the violation, then several together, then all. */
function windowsOf(commands: readonly Step[], span: Span): Step[][] {
  const episodes: Step[][] = []
  for (const step of commands.filter(({ isByChaos }) => isByChaos)) {
    const last = episodes.at(-1) ?? []
    const goesOn = faultsInForce(last).length > 0 || last.some(({ endMs }) => step.beginMs - endMs < EPISODE_GAP_MS)
    if (goesOn) last.push(step)
    else episodes.push([step])
  }
  const beginOf = (episode: readonly Step[]): number => episode[0]?.beginMs ?? 0
  const distanceOf = (episode: readonly Step[]): number =>
    Math.max(0, beginOf(episode) - span.endMs, span.endMs - (episode.at(-1)?.endMs ?? 0))
  const possible = episodes.filter((episode) => beginOf(episode) <= span.knownMs)
  const nearest = possible.toSorted((a, b) => distanceOf(a) - distanceOf(b)).slice(0, NEAREST_EPISODES)
  const windows = [...nearest, nearest.slice(0, 2).flat(), nearest.flat(), possible.flat()]
  const [first = [], ...later] = windows.filter((window, at) => at < nearest.length || window.length > (windows[at - 1]?.length ?? 0))
  return [first, ...later]
}

/** Returns the witness, with and without the nodes that answered it, and then the other requests of its keys around the faults. */
function requestChoices({ requests }: Recording, witness: readonly RecordedRequest[], steps: readonly Step[], span: Span): Step[][] {
  const early = witness.filter(({ isFinal }) => !isFinal)
  const fromMs = Math.min(span.endMs, ...steps.filter(({ kind }) => kind === 'fault').map(({ beginMs }) => beginMs)) - MARGIN_MS
  const isRelated = ({ key, isFinal, beginMs }: RecordedRequest): boolean =>
    !isFinal && beginMs >= fromMs && beginMs <= span.endMs && (witness.length === 0 || witness.some((other) => other.key === key))
  const related = requests.filter(isRelated)
  const sample = related.filter((_, at) => at % Math.ceil(related.length / MAX_REQUESTS) === 0)
  const anyNode = (chosen: readonly Step[]): Step[] => chosen.map((step) => ({ ...step, via: undefined }))
  const wide = sample.length > 0 ? [anyNode([...new Set([...early, ...sample])])] : []
  return early.length > 0 ? [early, anyNode(early), ...wide] : wide
}

/** Pins the witness's last request. The final checks read too, so the shrinking would otherwise remove the read that shows the violation. */
function pinned(lines: readonly Line[], { witness }: Violation): Line[] {
  const atMs = (witness.findLast(({ type }) => type === 'invoke')?.time ?? -1) / 1e6
  const last = lines.findLast(({ kind, beginMs, endMs }) => kind === 'request' && beginMs <= atMs && atMs <= endMs)
  return lines.map((line) => (line === last ? { ...line, isPinned: true } : line))
}

/**
 * Returns the script with roles, if the mode has them, and with ids. A new cluster has its first leaders again, so each swaps its id with
 * the node that led its group before the script's first fault.
 */
function namings(script: Script, { mode, settings, elections }: Recording): Script[] {
  const fromMs = script.lines.find(({ kind }) => kind === 'fault')?.beginMs ?? 0
  const nodes = initialNodeIds(mode, Number(settings.nodes), settings)
  const swaps = new Map<EndpointId, EndpointId>()
  for (const group of mode.topology?.groups?.(nodes, settings).values() ?? [nodes]) {
    const leaders = elections.filter(({ node, atMs }) => group.includes(node) && atMs <= fromMs).map(({ node }) => node)
    const [first, last] = [leaders[0], leaders.at(-1)]
    if (first !== undefined && last !== undefined) swaps.set(first, last).set(last, first)
  }
  const swap = (id: EndpointId): EndpointId => swaps.get(id) ?? id
  const withIds = mapLines(script, ({ kind, text, via, leader }) => ({
    text: kind === 'request' ? text.replace(/(?<= via=)\S+/, swap) : renamed(text, swap),
    via: via && swap(via),
    leader: leader && swap(leader),
  }))
  return hasRoles(mode) ? [{ ...withIds, usesRoles: true }, withIds] : [withIds]
}

export function hasRoles({ topology }: Recording['mode']): boolean {
  return topology?.leaderLabels !== undefined && topology.groups === undefined
}
