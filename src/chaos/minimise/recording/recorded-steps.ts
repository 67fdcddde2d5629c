/** Finds the commands that changed something in a run's events, and pairs each repair with its faults. */

import type { LabEvent } from '../../../events/event-types.ts'
import { type ActiveFault, changesMembership, faultsEndedBy, resumesProcesses, stopsProcesses } from '../../../lab/run/fault-pairing.ts'
import type { Answer } from '../../../language/answer-types.ts'
import type { ParsedCommand } from '../../../language/command-ast.ts'
import { innermostCommand, isClientCommand } from '../../../language/command-classification.ts'
import { hasEffect } from '../../../language/command-effect.ts'
import { type CommandParts, partsOf, wholeZonesOf } from '../../../language/command-parts.ts'
import { parseLine } from '../../../language/parser/command-parser.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Mode } from '../../../protocol/mode.ts'
import { faultsAfter, type RecordedStep } from '../script.ts'

type UnpairedStep = Omit<RecordedStep, 'id' | 'leader' | 'ends'> & { readonly event: LabEvent }

export function recordedSteps(events: readonly LabEvent[], mode: Mode, leaderAt: (ms: number) => EndpointId | null): RecordedStep[] {
  const byUsers = events.filter(({ author }) => author !== 'lab')
  const unpaired = byUsers.flatMap((event) => faultOrRepairOf(event, mode) ?? otherStepOf(event, mode) ?? [])
  const stepIdOfFault = new Map<unknown, number>()
  let active: readonly ActiveFault[] = []
  return unpaired
    .sort((a, b) => a.beginMs - b.beginMs)
    .map(({ event, ...own }, id) => {
      stepIdOfFault.set(event.faultId, id)
      // Not every step that ends a fault has `ends`. A `leave` that undoes a `join` has none.
      const derived = own.role === 'repair' || own.role === 'action' ? faultsEndedBy(own.command, active) : []
      const ends = Array.isArray(event.ends) ? event.ends.flatMap((faultId) => stepIdOfFault.get(faultId) ?? []) : derived
      const step = { ...own, id, leader: leaderAt(own.beginMs), role: ends.length > 0 ? 'repair' : roleIfEndingNothing(own), ends }
      active = faultsAfter(active, step)
      return step
    })
}

function roleIfEndingNothing({ role, command, isByChaos }: Omit<UnpairedStep, 'event'>): RecordedStep['role'] {
  // A `restart` of a running node is a fault of its own.
  if (role === 'repair') return command.name === 'restart' ? 'fault' : 'action'
  // Chaos undoes its changes of membership, as it does its faults.
  return isByChaos === true && changesMembership(command) ? 'fault' : role
}

function faultOrRepairOf(event: LabEvent, mode: Mode): UnpairedStep | null {
  const { type, time, beganNs = time, author } = event
  if (type !== 'fault' && type !== 'undone') return null
  const ofZones = typedZoneCommand(event, mode)
  const command = ofZones ?? faultCommandOf(event, mode)
  if (command === null) return null
  const role = type === 'fault' ? 'fault' : 'repair'
  const times = { beginMs: Number(beganNs) / 1e6, endMs: time / 1e6 }
  return { event, role, command, ...times, isByChaos: author === 'chaos', namesZones: ofZones !== null }
}

/** The user's network fault of a zone also covers the clients that come later, which its recorded sides lack. */
function typedZoneCommand({ command, author }: LabEvent, mode: Mode): CommandParts | null {
  const parsed = typeof command === 'string' && author !== 'chaos' ? parseLine(command, { mode }) : null
  if (parsed?.ok !== true || wholeZonesOf(parsed.command).length === 0) return null
  const parts = partsOf(parsed.command)
  return stopsProcesses(parts) || resumesProcesses(parts) ? null : parts
}

function faultCommandOf({ command, resolved, sides }: LabEvent, mode: Mode): CommandParts | null {
  // The resolved form of `link all | all` names each node twice, which the parser refuses.
  for (const text of [resolved, command]) {
    const parsed = typeof text === 'string' ? parseLine(text, { mode }) : null
    if (parsed?.ok === true) return { ...partsOf(parsed.command), ...(Array.isArray(sides) && { sides }) }
  }
  return null
}

function otherStepOf(event: LabEvent, mode: Mode): UnpairedStep | null {
  const { type, time, command, answer, status, author, sinceNs } = event
  if ((type !== 'answer' && type !== 'scheduled') || typeof command !== 'string') return null
  const parsed = parseLine(command, { mode })
  const outcome = status ?? (answer as Answer).status
  if (!parsed.ok || outcome === 'refused') return null
  const inner = innermostCommand(parsed.command)
  // A restart in which the node crashes has no event of a repair, but a replay needs it.
  const role = inner.name === 'restart' && inner.effect === 'repair' && outcome === 'fail' ? 'repair' : roleOf(inner)
  // A `leave` of chaos that has failed does not undo its `join`.
  const isFailedChange = author === 'chaos' && outcome === 'fail' && changesMembership(partsOf(inner))
  if (role === null || isFailedChange) return null
  // The answer of `at` includes its wait.
  const beginNs = inner === parsed.command ? Number(sinceNs) : time
  const step = { event, role, command: partsOf(inner), beginMs: beginNs / 1e6, endMs: time / 1e6, isByChaos: author === 'chaos' }
  return inner.name === 'load' && inner.change.kind === 'start' ? { ...step, mix: inner.change.mix } : step
}

function roleOf(command: ParsedCommand): RecordedStep['role'] | null {
  if (isClientCommand(command)) return 'request'
  if (command.name === 'load') return 'load'
  if (command.name === 'await-log' || command.name === 'await-traffic') return 'wait'
  return hasEffect(command, 'write', 'membership', 'setting', 'bookkeeping', 'action') && command.name !== 'mark' ? 'action' : null
}
