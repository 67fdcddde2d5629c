/** Guidance for new users: the welcome banner, the suggested next command, and the tip below the prompt. */

import type { RecordedAnswer } from '../../events/event-types.ts'
import { summariseVerdicts } from '../../events/history-verdicts.ts'
import { isHeld, networkSidesOf } from '../../events/partition-sides.ts'
import type { Scene } from '../../events/scene/scene.ts'
import { type Offers, offersAll } from '../../language/offers.ts'
import { isDataError } from '../../protocol/data-errors.ts'
import { isNode } from '../../protocol/endpoint-ids.ts'
import { formatFaultTolerance } from '../../util/fault-tolerance-label.ts'
import { wrapWords } from '../../util/text-width.ts'
import type { EditorState } from './line-editor.ts'
import { findSeparateWriters } from './separate-writers.ts'
import type { TourProgress, TourStep } from './tour-tracker.ts'

const NUMBER_NAMES = ['No', 'One', 'Two', 'Three', 'Four', 'Five', 'Six', 'Seven', 'Eight', 'Nine']

export function bannerLines({ banner, nodes, faultCount }: Scene, columns: number): readonly string[] {
  if (banner === null || faultCount > 0) return []
  const count = nodes.filter(({ id }) => isNode(id)).length
  const servers =
    count === 1 ? `One server ${banner.alone ?? 'keeps one store'}.` : `${NUMBER_NAMES[count] ?? count} servers ${banner.claim}.`
  return wrapWords(`${servers} Try: ${banner.tries.join(' · ')}. New to this? learn`, Math.max(10, columns - 2))
}

/** The ids of the two steps of the introductory tour that write the same key on both sides of a partition. */
const CONFLICTING_WRITES = ['write-first-side', 'write-second-side'] as const
/** The tour's command after the partition heals: it reads the key that both sides wrote. */
const READ_AFTER_HEAL = 'get trip'

const PARTITION = 'partition halves'
const HEAL = 'heal'
const MIN_NODES_TO_PARTITION = 3

/** Returns all commands that the introductory tour may suggest, except `recover` and `check`. */
export function tourSteps(scene: Scene): readonly TourStep[] {
  const fixedLines = [...(scene.banner?.tries ?? []), PARTITION, HEAL, ...(scene.banner?.partsApart === true ? [READ_AFTER_HEAL] : [])]
  return [...fixedLines.map((line) => ({ id: line, line })), ...conflictingWriteSteps(scene)]
}

/** Returns the tour steps in which two clients write conflicting values on two sides of a partition. Empty unless both would succeed. */
function conflictingWriteSteps(scene: Scene): readonly TourStep[] {
  const via = scene.banner?.partsApart === true ? findSeparateWriters(scene, ['c1', 'c2']) : null
  if (via === null) return []
  const [first, second] = CONFLICTING_WRITES
  return [
    { id: first, line: `put trip Rome as=c1 via=${via[0]}` },
    { id: second, line: `put trip Oslo as=c2 via=${via[1]}` },
    { id: HEAL, line: HEAL },
  ]
}

/**
 * Returns the next command to suggest, or null. The tour suggests the welcome banner's examples, then a partition, then `recover` if
 * needed, then `check`.
 */
export function nextTourStep(scene: Scene, { tried, checked }: TourProgress): string | null {
  const { banner, faultCount, faults, observed, predicted } = scene
  if (banner === null || observed === null) return null
  if (scene.remedy !== undefined) return scene.remedy
  const conflictStep = conflictingWriteSteps(scene).find(({ id }) => !tried.has(id))
  if (conflictStep !== undefined) return conflictStep.line
  const wroteConflict = CONFLICTING_WRITES.some((id) => tried.has(id))
  if (faults.length === 0 && wroteConflict && !tried.has(READ_AFTER_HEAL)) return READ_AFTER_HEAL
  const next = banner.tries.find((line) => !tried.has(line))
  const touring = tried.size > 0 || faultCount === 0
  // Suggest `recover` at once if the faults are predicted to cause an outage. An outage that is only observed may be just an election.
  if (predicted?.state === 'unhealthy' && faults.length > 0) return 'recover'
  if (faultCount > 0 && faults.length === 0 && !checked && observed.state === 'healthy') return 'check'
  // The banner's examples assume a whole network. On the wrong side of a partition they would fail.
  if (touring && next !== undefined && !isPartitioned(scene)) return next
  if (tried.size > 0 && observed.state !== 'unhealthy') {
    if (faults.length === 0 && !tried.has(PARTITION) && canPartition(scene)) return PARTITION
    if (tried.has(PARTITION) && !tried.has(HEAL) && repairsOf(scene).includes(HEAL)) return HEAL
  }
  return observed.state === 'unhealthy' && faults.length > 0 ? 'recover' : null
}

function canPartition({ nodes, refusedFaults = [] }: Scene): boolean {
  return nodes.filter(({ id }) => isNode(id)).length >= MIN_NODES_TO_PARTITION && !refusedFaults.includes('partition')
}

export function isPartitioned({ nodes, impairedLinks }: Scene): boolean {
  return (
    networkSidesOf(
      nodes.map(({ id }) => id),
      impairedLinks,
    ).sides.length > 1
  )
}

/** Returns the line to suggest in dim text: `suggestion` at an empty prompt, or else the newest history entry with the typed prefix. */
export function ghostText({ line, cursor, history, at, search, choice }: EditorState, suggestion: string | null): string | null {
  if (search !== null || choice !== null) return null
  if (line === '') return at === history.length ? suggestion : null
  if (cursor !== line.length || at !== history.length) return null
  return history.findLast((entry) => entry.length > line.length && entry.startsWith(line)) ?? null
}

const FAULTS_BEFORE_CHAOS = 5
/** The row of the tip is indented by two cells. */
const MAX_TIP_CELLS = 78

const VERDICT_TIPS = {
  valid: 'the store kept its guarantees',
  invalid: 'a guarantee was violated: type "check"',
  unknown: 'the check could not reach a verdict',
} as const

/** Whether a `check` that passed no longer speaks for the run: operations have ended since, as under a load, or a rule is broken. */
function isPassOutdated(scene: Scene): boolean {
  const { state, isPromised } = summariseVerdicts(scene)
  return (
    (state === 'broken' && isPromised) ||
    (scene.verdicts ?? []).some(({ verdict, coverage }) => verdict === 'valid' && coverage !== 'whole')
  )
}

/** Returns the commands that would end one of the faults now in force. Advice must name no other repair. */
function repairsOf({ nodes, impairedLinks }: Scene): readonly string[] {
  return [
    ...(nodes.some(({ state }) => state === 'dead') ? ['restart'] : []),
    ...(nodes.some(({ state }) => state === 'asleep') ? ['wake'] : []),
    ...(impairedLinks.some(({ cut }) => cut) ? [HEAL] : []),
    ...(impairedLinks.some(isHeld) ? ['release'] : []),
  ]
}

/** Whether Raft's elections keep failing although enough nodes are up and linked, as when a vote waits for a slow disk. */
function isElectionStuck({ mode, leader, predicted, nodes }: Scene): boolean {
  return mode === 'raft' && leader === null && predicted?.state !== 'unhealthy' && nodes.some(({ weight }) => weight === 'seek')
}

function outageTip(scene: Scene): string {
  if (isElectionStuck(scene)) return 'no election succeeds: type "why election" · "recover" undoes everything'
  const repairs = repairsOf(scene).map((command) => `"${command}"`)
  if (repairs.length === 0) return '"recover" undoes everything'
  return `undo a fault with ${repairs.join(' or ')} · all: "recover"`
}

/** Returns a tip on what to do next that fits in 80 columns, or an empty string. */
export function tipText(scene: Scene, progress: TourProgress, offers: Offers = offersAll): string {
  const tip = tipOnCluster(scene, progress, offers)
  if (!hasJustFailed(scene)) return tip
  const why = `"${scene.requests?.at(-1)?.whyCommand ?? 'why'}" explains this request`
  if (tip === '') return why
  if (why.length + tip.length + ' · '.length <= MAX_TIP_CELLS) return `${why} · ${tip}`
  return scene.faults.length > 0 && scene.remedy === undefined ? `${why} · "recover" undoes everything` : why
}

/** Whether the user's latest command is a request that was not served. */
function hasJustFailed({ commands, requests }: Scene): boolean {
  const request = requests?.at(-1)
  if (request === undefined || request.atNs !== commands.findLast(({ author }) => author === 'person')?.atNs) return false
  const answer = request.answer as RecordedAnswer | null
  return answer?.status === 'unknown' || (answer?.status === 'fail' && !isDataError(answer.code))
}

function tipOnCluster(scene: Scene, { checked, verdict }: TourProgress, offers: Offers): string {
  const { observed, predicted, faults, faultCount, banner } = scene
  if (observed === null) return ''
  if (scene.slowMotion?.speed === 0) return '"step" advances time · "pending" lists the messages · "drop N" drops one'
  if (scene.remedy !== undefined) return `the lost disks cannot be restored · to go on, type "${scene.remedy}"`
  if (faults.length === 0) {
    const checkTip = faultCount > 0 && !checked ? 'type "check" to test the guarantees' : ''
    const tip = verdict === null || (verdict === 'valid' && isPassOutdated(scene)) ? checkTip : VERDICT_TIPS[verdict]
    // A user who has tried several faults by hand is ready for random ones.
    if (tip === VERDICT_TIPS.valid && faultCount >= FAULTS_BEFORE_CHAOS) return `${tip} · for more: "chaos start faults=auto"`
    return tip === '' || !offers('save') ? tip : `${tip} · "save FILE" keeps this as a lab`
  }
  if (conflictingWriteSteps(scene).length > 0) return 'both sides accept writes: write on each with its own client, then heal'
  if (observed.state === 'unhealthy') return outageTip(scene)
  // Use the predicted health, because the observed health lags: it still counts responses from before the fault.
  if (predicted?.state === 'unhealthy')
    return `${banner?.partsApart === true ? 'requests may fail or miss data' : 'too few nodes are available'} · "recover" undoes everything`
  if ((predicted?.spare ?? 0) < 0) return '"recover" undoes everything'
  const reconnect = repairsOf(scene).includes(HEAL) ? HEAL : 'recover'
  // In slow motion there are no boxes, and in a mode that merges replicas they list copies instead of answers.
  if (isPartitioned(scene) && (scene.slowMotion !== undefined || scene.copies?.readsFrom === 'several'))
    return `the network is partitioned · "${reconnect}" reconnects it`
  if (isPartitioned(scene)) return `each box shows what a client gets on that side · "${reconnect}" reconnects them`
  // Say how many more nodes may fail, but not that the next failure stops the store. With per-key replicas it affects only some keys, and
  // others may be unavailable already.
  const tolerance = `it ${formatFaultTolerance(predicted?.spare ?? 0, 'broken')}`
  return observed.state === 'degraded' ? `${tolerance} · "recover" undoes everything` : '"recover" undoes everything'
}
