/** Executes `clock`: skew and drift of the clocks of single nodes. */

import type { ParsedCommand } from '../../../language/command-ast.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { type ClockFault, NO_CLOCK_FAULT } from '../../../runtime/process/ipc-messages.ts'
import { type CommandScope, endingHint, rememberLastTargets, resolveNodes } from '../../context/command-context.ts'
import { CLOCK_ADVICE, clockEffect } from '../../exercised/fault-effects.ts'
import { type CommandOutcome, ok } from '../../run/command-outcome.ts'
import type { Run } from '../../run/run.ts'
import type { Reversal } from '../../run/undo-stack.ts'
import { faultRecord } from './fault-records.ts'
import { recordNodeFault } from './undo-command.ts'

type ClockCommand = Extract<ParsedCommand, { name: 'clock' }>
type ClockChange = ClockCommand['change']
type ClockField = keyof ClockFault
type Amounts = ReadonlyMap<EndpointId, number>

export async function executeClock(scope: CommandScope, { nodes, change, text }: ClockCommand): Promise<CommandOutcome> {
  const { ids } = await resolveNodes(scope, nodes)
  if (change.kind === 'ok') return repairClocks(scope, ids, change)
  const { run } = scope
  const names = ids.join(' ')
  const field = change.kind === 'skew' ? 'skewMs' : 'drift'
  const read = (id: EndpointId): number => run.injected.chaosOverrides.usersValue(field, id, run.cluster.clockOf(id)[field])
  const before = new Map(ids.map((id) => [id, read(id)]))
  changeClocks(scope, ids, change)
  if (scope.author === 'person') watchEffect(scope, text, field, before)
  rememberLastTargets(scope, ids)
  const reverse = async (previous: Amounts): Promise<Reversal> => restoreClocks(run, field, previous)
  recordNodeFault(scope, { text: `clock ${names} ${change.kind}`, name: field, before, read, reverse })
  return ok(`changed the clock of ${names}; ${endingHint(scope, `clock ${names} ok`)}`)
}

function repairClocks(scope: CommandScope, ids: readonly EndpointId[], change: ClockChange): CommandOutcome {
  changeClocks(scope, ids, change)
  const state = scope.author === 'chaos' ? 'no longer affected by chaos' : 'correct again'
  return ok(`the clocks of ${ids.join(' ')} are ${state}`)
}

function changeClocks({ run, author }: CommandScope, ids: readonly EndpointId[], change: ClockChange): void {
  for (const id of ids) {
    const fault = author === 'chaos' ? changedByChaos(run, id, change) : withChange(run.cluster.clockOf(id), change)
    run.cluster.setClock([id], fault)
  }
  run.recordFault(faultRecord('clock', ids, `${ids.join(' ')} ${change.kind}`))
}

function changedByChaos({ cluster, injected: { chaosOverrides } }: Run, id: EndpointId, change: ClockChange): ClockFault {
  const current = cluster.clockOf(id)
  const wanted = withChange(NO_CLOCK_FAULT, change)
  return {
    skewMs: chaosOverrides.change('skewMs', id, current.skewMs, wanted.skewMs),
    drift: chaosOverrides.change('drift', id, current.drift, wanted.drift),
  }
}

function withChange(current: ClockFault, change: ClockChange): ClockFault {
  switch (change.kind) {
    case 'ok':
      return NO_CLOCK_FAULT
    case 'skew':
      return { ...current, skewMs: change.ms }
    case 'drift':
      return { ...current, drift: change.fraction }
  }
}

function watchEffect({ run, line }: CommandScope, text: string, field: ClockField, before: Amounts): void {
  const ids = [...before.keys()]
  const isWrong = ids.some((id) => run.cluster.clockOf(id)[field] !== 0)
  const wasWrong = [...before.values()].some((amount) => amount !== 0)
  const isRepair = wasWrong && !isWrong
  if (!isRepair) run.faultWatch.begin({ text, line, advice: CLOCK_ADVICE }, clockEffect(run, ids, field, isWrong))
}

function restoreClocks(run: Run, field: ClockField, previous: Amounts): Reversal {
  for (const [id, amount] of previous) run.cluster.setClock([id], { ...run.cluster.clockOf(id), [field]: amount })
  const ids = [...previous.keys()]
  const names = ids.join(' ')
  run.recordFault(faultRecord('undo', ids, `clock ${names}`))
  return { text: `restored the previous clock of ${names}`, command: `clock ${names} ok` }
}
