/** Prints the steps of a script as the commands of a lab. */

import { changesMembership } from '../../../lab/run/fault-pairing.ts'
import { printCommand, withOptions } from '../../../language/command-parts.ts'
import { initialNodeIds } from '../../../protocol/endpoint-ids.ts'
import type { Mode, Settings } from '../../../protocol/mode.ts'
import { parseZoneLayout } from '../../../protocol/zones.ts'
import { formatDuration } from '../../../util/units.ts'
import { mapSteps, type Script, type Step, type Watch } from '../script.ts'
import { withClientNames, withValueNames } from './client-names.ts'
import { withoutOverlap, withPlainRepairs, withRoles, withSetWords } from './node-names.ts'

export interface LabLine {
  readonly text: string
  /** Whether any answer is right. A corrected system may refuse a request that the faulty one serves. */
  readonly acceptsAnyAnswer: boolean
  /** The reason why the lab has no verdict if the command fails. */
  readonly unprepared?: string
}

export interface Cluster {
  readonly mode: Mode
  readonly settings: Settings
}

/** The commands after which `all` and `rest` mean other nodes. `grow` and `add` add a shard's group. */
const RESIZING = ['join', 'leave', 'remove', 'grow', 'add']
/** The actions that the lab does itself, so that the system cannot refuse them. */
const OF_THE_LAB = ['let', 'always', 'set', 'recover', 'every']

/** Returns null if a fault has lost all clients of one of its sides. */
export function linesOf(script: Script, cluster: Cluster): LabLine[] | null {
  const { steps, tailMs, watch } = withNames(script, cluster)
  if (steps.some(({ command }) => command.sides.some(({ length }) => length === 0))) return null
  const lines = steps.flatMap((step, at) => [...waitFor(at === 0 ? 0 : step.pauseMs), lineOf(step, watch)])
  if (watch === undefined) return [...lines, ...waitFor(tailMs)]
  return [...lines, { text: `expect ${watch.check} for ${formatDuration(watch.limitMs)}`, acceptsAnyAnswer: false }]
}

export function waitFor(ms: number): LabLine[] {
  return ms > 0 ? [{ text: `wait ${formatDuration(ms)}`, acceptsAnyAnswer: false }] : []
}

function withNames(original: Script, { mode, settings }: Cluster): Script {
  const nodes = initialNodeIds(mode, Number(settings.nodes), settings)
  let script = withClientNames(withValueNames(withPlainRepairs(original)), mode, parseZoneLayout(settings))
  script = mapSteps(script, ({ command }) => ({ command: withoutOverlap(command) }))
  const isResized = script.steps.some(({ role, command }) => role !== 'request' && RESIZING.includes(command.name))
  if (script.usesRoles || !isResized) script = mapSteps(script, ({ command }) => ({ command: withSetWords(command, nodes) }))
  return script.usesRoles ? withRoles(script, mode, nodes) : script
}

function lineOf({ role, command, isBackground }: Step, watch: Watch | undefined): LabLine {
  if (role === 'fault' && watch?.repetition !== undefined) {
    const { everyMs, forMs, times } = watch.repetition
    const repeated = withOptions(command, { for: formatDuration(forMs), times: String(times) })
    return { text: `every ${formatDuration(everyMs)} ${printCommand(repeated)}`, acceptsAnyAnswer: false }
  }
  // A corrected server may log other lines.
  if (role === 'wait') return { text: printCommand(command), acceptsAnyAnswer: false, unprepared: 'the servers did not reach this step' }
  // A server that does not serve ends a rolling restart, and the lab's check must then judge it.
  const isRolling = command.options.as === 'rolling'
  const isOfOperator = isRolling || changesMembership(command) || (role === 'action' && !OF_THE_LAB.includes(command.name))
  return { text: printCommand(command) + (isBackground ? ' &' : ''), acceptsAnyAnswer: role === 'request' || isOfOperator }
}
