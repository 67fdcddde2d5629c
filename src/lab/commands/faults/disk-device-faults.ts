/** The faults of a node's disk as a device: it is slow, full or failing. Its files stay as they are. */

import type { FileFault } from '../../../cluster/file-faults.ts'
import type { ParsedCommand } from '../../../language/command-ast.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { type DiskFault, NO_DISK_FAULT } from '../../../runtime/process/ipc-messages.ts'
import { type CommandScope, endingHint } from '../../context/command-context.ts'
import { DISK_ADVICE, diskEffect } from '../../exercised/fault-effects.ts'
import type { Run } from '../../run/run.ts'
import type { Reversal } from '../../run/undo-stack.ts'
import { faultRecord } from './fault-records.ts'
import { HALT_TIMEOUT_MS } from './recover-command.ts'
import { recordNodeFault } from './undo-command.ts'

type DiskChange = Extract<ParsedCommand, { name: 'disk' }>['change']
type DeviceChange = Exclude<DiskChange, FileFault | { kind: 'files' | 'snapshot' | 'sync' }>
type DiskField = 'slowMs' | 'full' | 'fail'
type FieldValues = ReadonlyMap<EndpointId, number | boolean>

/** Returns the sentence of the answer. `text` is the command as it was typed. */
export function changeDevices(scope: CommandScope, ids: readonly EndpointId[], change: DeviceChange, text: string): string {
  if (change.kind === 'ok') return repairDevices(scope, ids, change)
  const { run, author, line } = scope
  const names = ids.join(' ')
  const field = change.kind === 'slow' ? 'slowMs' : change.kind
  const endsDelay = change.kind === 'slow' && change.ms === 0 && ids.some((id) => run.cluster.diskOf(id).slowMs > 0)
  if (author === 'person' && !endsDelay) run.faultWatch.begin({ text, line, advice: DISK_ADVICE }, diskEffect(run, ids, field))
  const read = (id: EndpointId): number | boolean => usersFault(run, id)[field]
  const before = new Map(ids.map((id) => [id, read(id)]))
  const deadForOtherReasons = ids.filter((id) => isDead(run, id) && !takesNoWrite(run, id))
  for (const id of ids) changeDevice(scope, id, change)
  const reverse = (previous: FieldValues): Promise<Reversal> => restoreDevices(scope, field, previous, deadForOtherReasons)
  recordNodeFault(scope, { text: `disk ${names} ${change.kind}`, name: field, before, read, reverse })
  const repair = change.kind === 'slow' ? `disk ${names} ok` : `disk ${names} ok, then restart ${names}`
  return `disk of ${names}: ${change.kind}; ${endingHint(scope, repair)}`
}

function repairDevices(scope: CommandScope, ids: readonly EndpointId[], change: DeviceChange): string {
  for (const id of ids) changeDevice(scope, id, change)
  const state = scope.author === 'chaos' ? 'are no longer affected by chaos' : repairText(scope.run, ids)
  return `the disks of ${ids.join(' ')} ${state}`
}

function changeDevice({ run, author }: CommandScope, id: EndpointId, change: DeviceChange): void {
  // Record the damage before injecting it, because the node may halt immediately.
  if (change.kind === 'full' || change.kind === 'fail') run.injected.damaged.set(id, `disk ${change.kind}`)
  const current = run.cluster.diskOf(id)
  const wanted = withChange(current, change)
  if (author === 'chaos') {
    const slowMs = run.injected.chaosOverrides.change('slowMs', id, current.slowMs, wanted.slowMs)
    run.cluster.setDisk([id], { ...current, slowMs })
  } else run.cluster.setDisk([id], wanted)
}

function withChange(current: DiskFault, change: DeviceChange): DiskFault {
  switch (change.kind) {
    case 'slow':
      return { ...current, slowMs: change.ms }
    case 'full':
      return { ...current, full: true }
    case 'fail':
      return { ...current, fail: true }
    case 'ok':
      return NO_DISK_FAULT
  }
}

function usersFault({ cluster, injected: { chaosOverrides } }: Run, id: EndpointId): DiskFault {
  const fault = cluster.diskOf(id)
  return { ...fault, slowMs: chaosOverrides.usersValue('slowMs', id, fault.slowMs) }
}

/** Reverses a fault, and restarts the nodes that it has halted. */
async function restoreDevices(
  scope: CommandScope,
  field: DiskField,
  previous: FieldValues,
  deadForOtherReasons: readonly EndpointId[],
): Promise<Reversal> {
  const { run } = scope
  const ids = [...previous.keys()]
  const names = ids.join(' ')
  const failing = ids.filter((id) => takesNoWrite(run, id) && !deadForOtherReasons.includes(id))
  for (const [id, value] of previous) run.cluster.setDisk([id], { ...run.cluster.diskOf(id), [field]: value })
  run.recordFault(faultRecord('undo', ids, `disk ${names}`))
  const repaired = failing.filter((id) => !takesNoWrite(run, id))
  const restarted = await restartHalted(scope, repaired)
  const restarts = restarted.length === 0 ? '' : `, and restarted ${restarted.join(' ')}`
  return { text: `restored the previous disk state of ${names}${restarts}`, command: `disk ${names} ok` }
}

/** Restarts those of the nodes that have halted on a disk error, and returns them. A node that the user has killed stays down. */
async function restartHalted({ run, session }: CommandScope, ids: readonly EndpointId[]): Promise<readonly EndpointId[]> {
  const { cluster } = run
  const { undoStack } = run.injected
  // A node may be halting on a disk error right now, so wait until it answers or exits.
  await Promise.all(ids.map((id) => cluster.inspect(id, { what: 'status' }, HALT_TIMEOUT_MS)))
  const halted = ids.filter((id) => isDead(run, id) && undoStack.layers.top('process', id, cluster.stateTokenOf(id)) === undefined)
  if (halted.length === 0) return halted
  session.noteUsed('restart')
  await cluster.restart(halted)
  run.recordFault(faultRecord('restart', halted))
  return halted
}

function isDead(run: Run, id: EndpointId): boolean {
  return run.processViews().some((view) => view.id === id && view.state === 'dead')
}

function takesNoWrite({ cluster }: Run, id: EndpointId): boolean {
  const { full, fail } = cluster.diskOf(id)
  return full || fail
}

function repairText({ cluster }: Run, ids: readonly EndpointId[]): string {
  const flipped = ids.filter((id) => cluster.fileDamageOf(id) === 'flip').join(' ')
  if (flipped !== '') return `work again, but the log of ${flipped} still has a flipped bit. Only "wipe ${flipped}" removes it`
  const damaged = ids.filter((id) => cluster.fileDamageOf(id) !== null).join(' ')
  return damaged === '' ? 'work normally again' : `work again, but the damage remains in the files of ${damaged}`
}
