/** Reduces the lab's view model, which may cover hours and a hundred nodes, to a dashboard snapshot within the size limit. */
import type { LabEvent } from '../../events/event-types.ts'
import { withoutStartup } from '../../events/health-intervals.ts'
import { ruleRowsOf, summariseVerdicts } from '../../events/history-verdicts.ts'
import type { NodeScene, Scene } from '../../events/scene/scene.ts'
import { type AttachSnapshot, type DashboardScene, type FaultLogLine, MAX_SNAPSHOT_BYTES } from './attach-protocol.ts'

/** Maximum length of each list in a snapshot. Time series keep their newest entries. */
const LIST_LIMITS = { throughput: 300, healthTimeline: 400, marks: 60, log: 60, faults: 24, rates: 16, broken: 16, facts: 8 } as const
/** The most nodes that a lab can have. The node list is never shortened, because its length shows the cluster size. */
const MAX_NODES = 128
/**
 * The lists of an oversized snapshot are halved repeatedly until it fits. After this many halvings, the mode-specific values of each node
 * are halved too.
 */
const HALVINGS_BEFORE_FACTS = 5
const MAX_HALVINGS = 9
const MAX_TEXT_LENGTH = 160
const MAX_LABEL_LENGTH = 48
const RATE_WINDOW_NS = 5_000_000_000

/** Returns the snapshot as a JSON line with its line feed, at most `MAX_SNAPSHOT_BYTES` long. */
export function snapshotLine(scene: Scene, { seq, folder, nowNs }: { seq: number; folder: string; nowNs: number }): string {
  let line = ''
  for (let halvings = 0; halvings <= MAX_HALVINGS; halvings++) {
    const snapshot: AttachSnapshot = { type: 'snapshot', seq, folder, scene: dashboardSceneOf(scene, nowNs, halvings) }
    line = `${JSON.stringify(snapshot)}\n`
    if (Buffer.byteLength(line) <= MAX_SNAPSHOT_BYTES) return line
  }
  throw new Error(`a snapshot of ${line.length} characters cannot be made shorter`)
}

export function dashboardSceneOf(scene: Scene, nowNs: number, halvings = 0): DashboardScene {
  const scale = (limit: number): number => Math.max(1, Math.floor(limit / 2 ** halvings))
  const factsPerNode = Math.floor(LIST_LIMITS.facts / 2 ** Math.max(0, halvings - HALVINGS_BEFORE_FACTS))
  const { mode, seed, bug, tolerates, leader, term, leaderLabels, faultCount, predicted, observed, block, faults } = scene
  const rules = ruleRowsOf(scene)
  const shownFaults = faults.slice(0, scale(LIST_LIMITS.faults))
  return {
    nowNs: Math.max(scene.nowNs, nowNs),
    mode,
    seed,
    bug,
    tolerates,
    leader,
    term,
    leaderLabels: { lead: truncate(leaderLabels.lead, MAX_LABEL_LENGTH), term: truncate(leaderLabels.term, MAX_LABEL_LENGTH) },
    faultCount,
    facts: scene.facts?.slice(0, LIST_LIMITS.facts).map(factOf) ?? null,
    predicted: predicted === null ? null : { ...predicted, why: truncate(predicted.why) },
    observed: observed === null ? null : { ...observed, why: truncate(observed.why) },
    block: block === null ? null : { ...block, heading: truncate(block.heading), file: truncate(block.file) },
    nodes: scene.nodes.slice(0, MAX_NODES).map((node) => nodeOf(node, factsPerNode)),
    faults: shownFaults.map((text) => truncate(text)),
    moreFaults: faults.length - shownFaults.length,
    timers: scene.timers?.slice(0, scale(LIST_LIMITS.faults)).map((timer) => ({ ...timer, fault: truncate(timer.fault) })),
    speed: scene.slowMotion?.speed,
    pace: scene.pace,
    healthTimeline: withoutStartup(scene).slice(-scale(LIST_LIMITS.healthTimeline)),
    marks: scene.marks.slice(-scale(LIST_LIMITS.marks)).map((mark) => ({ ...mark, text: truncate(mark.text, MAX_LABEL_LENGTH) })),
    throughput: scene.throughput.slice(-scale(LIST_LIMITS.throughput)).map(({ sent: _, ...point }) => point),
    rates: ratesOf(scene).slice(0, scale(LIST_LIMITS.rates)),
    log: logOf(scene).slice(-scale(LIST_LIMITS.log)),
    verdict: summariseVerdicts(scene),
    broken: rules
      .filter(({ holds }) => holds === false)
      .map(({ name, why, notPromised }) => ({
        name: truncate(name),
        why: truncate(notPromised === undefined ? why : `(not promised) ${why}`),
      }))
      .slice(0, scale(LIST_LIMITS.broken)),
    rules: rules.length,
    unjudged: rules.filter(({ holds }) => holds === null).length,
  }
}

function nodeOf(
  { id, state, role, weight, facts, rssMb, cpuPercent, disk, clock }: NodeScene,
  limit: number,
): DashboardScene['nodes'][number] {
  const faultLabels = {
    disk: disk === null ? null : truncate(disk, MAX_LABEL_LENGTH),
    clock: clock === null ? null : truncate(clock, MAX_LABEL_LENGTH),
  }
  return { id, state, role, weight, rssMb, cpuPercent, ...faultLabels, facts: facts.slice(0, limit).map(factOf) }
}

function factOf<Fact extends { readonly name: string; readonly value: string }>(fact: Fact): Fact {
  return { ...fact, name: truncate(fact.name, MAX_LABEL_LENGTH), value: truncate(fact.value, MAX_LABEL_LENGTH) }
}

/** Message rates averaged over several seconds, so that a heartbeat twice a second gives a steady number. */
function ratesOf({ throughput, nowNs }: Pick<Scene, 'throughput' | 'nowNs'>): readonly (readonly [type: string, perSecond: number])[] {
  const newest = throughput.filter(({ atNs }) => atNs > nowNs - RATE_WINDOW_NS)
  const seconds = newest.reduce((sum, { ms }) => sum + ms, 0) / 1_000
  if (seconds === 0) return []
  const sums = new Map<string, number>()
  for (const { sent } of newest) for (const [type, count] of Object.entries(sent)) sums.set(type, (sums.get(type) ?? 0) + count)
  return [...sums]
    .filter(([, sum]) => sum > 0)
    .map(([type, sum]) => [truncate(type, MAX_LABEL_LENGTH), Math.round((sum / seconds) * 10) / 10] as const)
    .sort(([a, more], [b, less]) => less - more || (a < b ? -1 : 1))
}

/** Dates a fault by its start, and a change of health by its detection, so that a cause stands above its effect. */
function logOf({ marks, events }: Pick<Scene, 'marks' | 'events'>): readonly FaultLogLine[] {
  const healthLines = events.flatMap(healthLine)
  const faults = marks
    .slice(-LIST_LIMITS.log)
    .map(({ atNs, beganNs = atNs, kind, text }): FaultLogLine => ({ atNs: beganNs, kind, text: truncate(text) }))
  return [...faults, ...healthLines].sort((a, b) => a.atNs - b.atNs)
}

function healthLine({ type, time, which, state, why, text }: LabEvent): readonly FaultLogLine[] {
  if (type === 'finding') return [{ atNs: time, kind: 'finding', text: truncate(text ?? type) }]
  if (type !== 'health' || which !== 'observed') return []
  if (state !== 'healthy' && state !== 'degraded' && state !== 'unhealthy') return []
  return [{ atNs: time, kind: state, text: truncate(String(why)) }]
}

function truncate(text: string, limit: number = MAX_TEXT_LENGTH): string {
  return text.length <= limit ? text : `${text.slice(0, limit - 1)}…`
}
