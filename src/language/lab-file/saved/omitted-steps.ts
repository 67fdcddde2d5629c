/** Finds the steps of a session that a saved lab cannot repeat, or for which it would get a warning. */
import { isClient } from '../../../protocol/endpoint-ids.ts'
import type { LinkExpr, ParsedCommand } from '../../command-ast.ts'
import { innermostCommand, isClientCommand } from '../../command-classification.ts'
import { commandsThatEnd } from '../../commands/command-table.ts'
import { idsOf } from './node-mentions.ts'
import { isUndecided, loadsOf } from './seen-loads.ts'
import {
  type Link,
  linkName,
  type SavedStep,
  type SeenCluster,
  type SeenTraffic,
  type SessionEnd,
  type TranscriptEntry,
} from './session-types.ts'

type Links = SeenCluster['impairedLinks']

export interface Omission {
  readonly reason: string
  /** Whether the step is a partition that ended the previous one, so that `heal` takes its place. */
  readonly heals?: boolean
}

export type Omissions = ReadonlyMap<SavedStep, Omission>

export function omissionsOf(steps: readonly SavedStep[], end: SessionEnd | undefined): Omissions {
  const omissions = new Map<SavedStep, Omission>()
  /** The links that only the latest omitted faults have impaired. */
  const omittedLinks = new Set<string>()
  // Without the fault, `undo` would end another one.
  const lastUndo = steps.findLastIndex(({ command }) => command.name === 'undo')
  const ofUndecidedLoads = loadsOf(steps, end).flatMap((load) => (isUndecided(load) ? load.steps : []))
  for (const [i, step] of steps.entries()) {
    const { entry, command } = step
    if (innermostCommand(command).name === 'drop') omissions.set(step, { reason: 'message numbers differ from run to run' })
    else if (command.effect === 'wait' && waitedInStoppedTime(entry))
      omissions.set(step, { reason: 'a script cannot wait while time is stopped' })
    else if (ofUndecidedLoads.includes(step)) omissions.set(step, { reason: 'no request of the load had ended' })
    else if (checksStateUnderLoad(step, end)) omissions.set(step, { reason: 'under load, timing decides whether the nodes are at rest' })
    else if (isUndecidedCheck(step)) omissions.set(step, { reason: 'the check had no verdict' })
    else if (end !== undefined && i > lastUndo) {
      const idle = omissionOfIdleFault(steps, i, end, omittedLinks)
      if (idle !== null) omissions.set(step, idle)
    }
  }
  return omissions
}

export function omissionSentences(omissions: Omissions): readonly string[] {
  const told = [...omissions].filter(([{ entry }]) => entry.printed?.answer.status !== 'refused')
  return [...Map.groupBy(told, ([, { reason }]) => reason)].map(
    ([reason, group]) => `Not saved: ${group.map(([{ command }]) => command.text).join(', ')} (${reason}).`,
  )
}

export function waitedInStoppedTime({ speed, startMs, endMs, printed }: TranscriptEntry): boolean {
  return speed === 0 && (endMs > startMs || printed === null || printed.answer.status === 'unknown')
}

/** A check that found a violation is the point of its session, and stays. */
function checksStateUnderLoad({ entry: { seen, printed }, command }: SavedStep, end: SessionEnd | undefined): boolean {
  const verdicts = printed?.answer.verdicts ?? []
  if (command.name !== 'check' || seen?.hasLoad !== true || verdicts.some(({ verdict }) => verdict === 'invalid')) return false
  return verdicts.some(({ name }) => end?.stateChecks.includes(name))
}

/** A new run may well decide the check, and `unknown` claims nothing. A lab file's own `check` stays as its author wrote it. */
function isUndecidedCheck({ entry: { seen, printed }, command }: SavedStep): boolean {
  const verdicts = printed?.answer.verdicts?.map(({ verdict }) => verdict) ?? []
  return command.name === 'check' && seen !== undefined && verdicts.includes('unknown') && !verdicts.includes('invalid')
}

/** The lab judges a fault only when it ends. For one that is still in force, the traffic on its links decides. */
function omissionOfIdleFault(steps: readonly SavedStep[], at: number, end: SessionEnd, omittedLinks: Set<string>): Omission | null {
  const [step, ...later] = steps.slice(at)
  if (step?.entry.seen === undefined || step.command.effect !== 'fault') return null
  const { entry, command } = step
  const laterStates = [...later.flatMap(({ entry: { seen } }) => seen ?? []), end.seen]
  const laterLinks = laterStates.map(({ impairedLinks }) => impairedLinks)
  const earlier = new Set(step.entry.seen.impairedLinks.map(linkName)).difference(omittedLinks)
  const [after = []] = laterLinks
  const added = after.filter((link) => !earlier.has(linkName(link)))
  const hasRepaired = after.length - added.length < earlier.size
  const hasEndedIdle = end.idleFaults.some((fault) => stepOf(fault, steps) === step)
  // A cut of links that are cut already adds none.
  const struck = [...added, ...linksCutBy(command, after)]
  const own = new Set(struck.map(linkName))
  const heals = hasRepaired && command.name === 'partition' && after.every((link) => !link.cut || own.has(linkName(link)))
  const mayBeIdle = impairsLinks(command) && (heals || !hasRepaired) && !later.some((each) => isUnreported(each, end.traffic))
  const stayDead = step.entry.seen.dead.filter((id) => laterStates.every(({ dead }) => dead.includes(id)))
  // A client sends nothing to a node from which it is cut off, so its requests leave no traffic.
  const hasRequests = laterStates.some(({ hasLoad }) => hasLoad) || later.some((each) => isClientCommand(innermostCommand(each.command)))
  const stopsRequests = hasRequests && struck.some(({ from, to, cut }) => cut && (isClient(from) || isClient(to)))
  const meetsNothing = mayBeIdle && !stopsRequests && areIdle(struck, entry, end, stayDead)
  const isIdle = hasEndedIdle || isCoveredByCut(command, laterLinks) || meetsNothing
  if (isIdle) for (const link of added) omittedLinks.add(linkName(link))
  else if (impairsLinks(command)) omittedLinks.clear()
  return isIdle ? { reason: 'the fault affected nothing', heals } : null
}

/** Returns none unless the command names its nodes by their ids. `after` has the links that are impaired after it. */
function linksCutBy(command: ParsedCommand, after: Links): Links {
  if (command.name === 'cut') return namedLinks(command.link)?.map((link) => ({ ...link, cut: true })) ?? []
  const isPartition = command.name === 'partition' && command.shape.kind === 'groups'
  const sets = isPartition ? command.shape.groups : command.name === 'isolate' ? [command.nodes] : []
  if (sets.length === 0 || sets.some((set) => idsOf(set).length < set.items.length)) return []
  const sideOf = (id: string): number => sets.findIndex((set) => idsOf(set).includes(id))
  const isOwn = ({ from, to }: Link): boolean => {
    const [near, far] = [sideOf(from), sideOf(to)]
    return isPartition ? near >= 0 && far >= 0 && near !== far : near >= 0 || far >= 0
  }
  return after.filter((link) => link.cut && isOwn(link))
}

/** The lab's text of a fault has ids in place of roles, so it decides only between steps of the same moment. */
function stepOf({ text, sinceMs }: SessionEnd['idleFaults'][number], steps: readonly SavedStep[]): SavedStep | undefined {
  const running = steps.filter(({ entry, command }) => command.effect === 'fault' && entry.startMs <= sinceMs && sinceMs <= entry.endMs)
  return running.length === 1 ? running[0] : running.find(({ command }) => command.text === text)
}

function impairsLinks({ name }: ParsedCommand): boolean {
  return commandsThatEnd(name).some((repair) => ['heal', 'link', 'release'].includes(repair))
}

/** At full speed, the network reports a request's messages only up to a second later. A pending request has no answer to keep. */
function isUnreported({ entry: { speed = 1, endMs, printed }, command }: SavedStep, { reportedMs }: SeenTraffic): boolean {
  return isClientCommand(innermostCommand(command)) && printed !== null && speed === 1 && endMs > reportedMs
}

/** Whether the command slows or damages the messages of a link that stays cut. */
function isCoveredByCut(command: ParsedCommand, laterLinks: readonly Links[]): boolean {
  if (command.name !== 'link' || command.change.kind !== 'bend') return false
  const names = namedLinks(command.change.link)?.map(linkName)
  if (names === undefined) return false
  return laterLinks.every((links) => names.every((name) => links.some((link) => link.cut && linkName(link) === name)))
}

/** Returns null unless both sides are given by the ids of nodes. */
function namedLinks({ from: near, to: far, oneWay }: LinkExpr): readonly Link[] | null {
  if ([near, far].some((set) => idsOf(set).length < set.items.length)) return null
  const forward = idsOf(near).flatMap((from) => idsOf(far).map((to) => ({ from, to })))
  return oneWay ? forward : [...forward, ...forward.map(({ from, to }) => ({ from: to, to: from }))]
}

function areIdle(links: Links, { startMs, speed = 1 }: TranscriptEntry, end: SessionEnd, stayDead: readonly string[]): boolean {
  const { reportedMs, usedMs } = end.traffic
  if (links.length === 0 || (speed === 1 && !Number.isFinite(reportedMs))) return false
  const isIdle = (link: Link): boolean => {
    // A message from just before the fault shows that more may follow, but not from a sender that has died since.
    const hasStoppedSending = speed < 1 && end.speed < 1 && end.seen.dead.includes(link.from)
    const lastMs = usedMs.get(linkName(link))
    return lastMs === undefined || lastMs < (hasStoppedSending ? startMs : Math.min(startMs, reportedMs))
  }
  return links.every((link) => stayDead.includes(link.from) || isIdle(link))
}
