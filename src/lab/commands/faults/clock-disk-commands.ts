/** Executes `clock` and `disk`: clock skew, clock drift and disk faults on individual nodes. */

import type { FileFault } from '../../../cluster/file-faults.ts'
import type { ParsedCommand } from '../../../language/command-ast.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { type ClockFault, type DiskFault, NO_CLOCK_FAULT, NO_DISK_FAULT } from '../../../runtime/process/ipc-messages.ts'
import { escapeControls } from '../../../util/control-characters.ts'
import { type CommandScope, endingHint, hasDisk, rememberLastTargets, resolveNodes } from '../../context/command-context.ts'
import { CLOCK_ADVICE, clockEffect, DISK_ADVICE, diskEffect } from '../../exercised/fault-effects.ts'
import { type CommandOutcome, ok, Refusal, report } from '../../run/command-outcome.ts'
import type { Run } from '../../run/run.ts'
import type { Reversal } from '../../run/undo-stack.ts'
import { faultRecord } from './fault-records.ts'
import { HALT_TIMEOUT_MS } from './recover-command.ts'
import { recordForUndo, recordNodeFault } from './undo-command.ts'

type ClockCommand = Extract<ParsedCommand, { name: 'clock' }>
type DiskCommand = Extract<ParsedCommand, { name: 'disk' }>
/** A fault of the device, as opposed to one of the stored files. */
type DeviceChange = Exclude<DiskCommand['change'], FileFault | { kind: 'files' | 'snapshot' | 'sync' }>

export async function executeClock(scope: CommandScope, command: ClockCommand): Promise<CommandOutcome> {
  const { run } = scope
  const { ids } = await resolveNodes(scope, command.nodes)
  const names = ids.join(' ')
  const before = new Map(ids.map((id) => [id, usersClockFault(run, id)]))
  for (const id of ids) {
    const current = run.cluster.clockOf(id)
    const wanted = changedClockFault(current, command.change)
    const own = changedClockFault(NO_CLOCK_FAULT, command.change)
    const layered = (): ClockFault => ({
      skewMs: layerChaosValue(run, `clock ${id}`, current.skewMs, own.skewMs),
      drift: layerChaosValue(run, `drift ${id}`, current.drift, own.drift),
    })
    run.cluster.setClock([id], scope.author === 'chaos' ? layered() : wanted)
  }
  run.recordFault(faultRecord('clock', ids, `${names} ${command.change.kind}`))
  if (command.change.kind === 'ok')
    return ok(`the clocks of ${names} are ${scope.author === 'chaos' ? 'no longer affected by chaos' : 'correct again'}`)
  if (scope.author === 'person') watchClocks(scope, command, before)
  rememberLastTargets(scope, ids)
  const part = command.change.kind === 'skew' ? 'skewMs' : 'drift'
  recordNodeFault(scope, {
    text: `clock ${names} ${command.change.kind}`,
    name: part,
    before: new Map([...before].map(([id, fault]) => [id, fault[part]])),
    read: (id) => usersClockFault(run, id)[part],
    async reverse(previous) {
      for (const [id, amount] of previous) run.cluster.setClock([id], { ...run.cluster.clockOf(id), [part]: amount })
      const affected = [...previous.keys()].join(' ')
      run.recordFault(faultRecord('undo', [...previous.keys()], `clock ${affected}`))
      return { text: `restored the previous clock of ${affected}`, command: `clock ${affected} ok` }
    },
  })
  return ok(`changed the clock of ${names}; ${endingHint(scope, `clock ${names} ok`)}`)
}

function watchClocks({ run, line }: CommandScope, { text, change }: ClockCommand, before: ReadonlyMap<EndpointId, ClockFault>): void {
  const part = change.kind === 'skew' ? 'skewMs' : 'drift'
  const ids = [...before.keys()]
  const isWrong = ids.some((id) => run.cluster.clockOf(id)[part] !== 0)
  const wasWrong = [...before.values()].some((fault) => fault[part] !== 0)
  // Setting a wrong clock to zero is a repair.
  if (isWrong || !wasWrong) run.faultWatch.begin({ text, line, advice: CLOCK_ADVICE }, clockEffect(run, ids, part, isWrong))
}

/**
 * Returns the clock skew, drift or disk delay that chaos should set. If `wanted` is 0, chaos is undoing its fault: the earlier value is restored,
 * unless the user has changed the value since.
 */
function layerChaosValue({ chaosOverrides: chaosBends }: Run, target: string, current: number, wanted: number): number {
  const before = chaosBends.get(target)
  chaosBends.delete(target)
  if (wanted === 0) return before?.injected === current ? before.previous : current
  chaosBends.set(target, { previous: current, injected: wanted })
  return wanted
}

/** Returns the value that chaos has replaced with `current`, or else `current`. */
function withoutChaos({ chaosOverrides }: Run, target: string, current: number): number {
  const override = chaosOverrides.get(target)
  return override?.injected === current ? override.previous : current
}

function usersClockFault(run: Run, id: EndpointId): ClockFault {
  const fault = run.cluster.clockOf(id)
  return { skewMs: withoutChaos(run, `clock ${id}`, fault.skewMs), drift: withoutChaos(run, `drift ${id}`, fault.drift) }
}

function usersDiskFault(run: Run, id: EndpointId): DiskFault {
  const fault = run.cluster.diskOf(id)
  return { ...fault, slowMs: withoutChaos(run, `disk ${id}`, fault.slowMs) }
}

function changedClockFault(current: ClockFault, change: ClockCommand['change']): ClockFault {
  switch (change.kind) {
    case 'ok':
      return NO_CLOCK_FAULT
    case 'skew':
      return { ...current, skewMs: change.ms }
    case 'drift':
      return { ...current, drift: change.fraction }
  }
}

export async function executeDisk(scope: CommandScope, { nodes, change, text: typed }: DiskCommand): Promise<CommandOutcome> {
  const { run } = scope
  const { ids } = await resolveNodes(scope, nodes)
  const names = ids.join(' ')
  const diskless = ids.find((id) => !hasDisk(run, id))
  if (diskless !== undefined) throw new Refusal(`${diskless} has no disk: it stores nothing`)
  if (change.kind === 'files') return report((await run.cluster.describeFiles(ids, change.file)).map(escapeControls))
  if (change.kind === 'sync') {
    await run.cluster.syncFiles(ids)
    return ok(`the files of ${names} are on the disk`)
  }
  if (change.kind === 'snapshot') {
    await run.turns.runExclusive(ids, () => run.cluster.snapshot(ids))
    return ok(`copied the files of ${names}; to go back to them: disk ${names} restore`)
  }
  const text =
    change.kind === 'flip' || change.kind === 'truncate' || change.kind === 'restore'
      ? await run.turns.runExclusive(ids, () => damageFiles(scope, ids, change))
      : changeDisks(scope, ids, change, typed)
  run.recordFault(faultRecord('disk', ids, `${names} ${change.kind}`))
  if (change.kind !== 'ok') rememberLastTargets(scope, ids)
  return ok(text)
}

function changeDisks(scope: CommandScope, ids: readonly EndpointId[], change: DeviceChange, text: string): string {
  const { run, author, line } = scope
  const names = ids.join(' ')
  const isRepair =
    change.kind === 'ok' || (change.kind === 'slow' && change.ms === 0 && ids.some((id) => run.cluster.diskOf(id).slowMs > 0))
  if (author === 'person' && !isRepair)
    run.faultWatch.begin({ text, line, advice: DISK_ADVICE }, diskEffect(run, ids, change.kind === 'slow' ? 'slowMs' : change.kind))
  const record = change.kind === 'ok' ? null : diskFaultRecorder(scope, ids, change.kind)
  for (const id of ids) applyDiskChange(scope, id, change)
  record?.()
  switch (change.kind) {
    case 'ok':
      return `the disks of ${names} ${scope.author === 'chaos' ? 'are no longer affected by chaos' : repairText(scope.run, ids)}`
    case 'slow':
      return `disk of ${names}: slow; ${endingHint(scope, `disk ${names} ok`)}`
    case 'full':
    case 'fail':
      return `disk of ${names}: ${change.kind}; ${endingHint(scope, `disk ${names} ok, then restart ${names}`)}`
  }
}

/** Call before the disks change, and call the returned function after it. Reversing the fault also restarts the nodes that it halted. */
function diskFaultRecorder(scope: CommandScope, ids: readonly EndpointId[], kind: 'slow' | 'full' | 'fail'): () => void {
  const { run } = scope
  const part = kind === 'slow' ? 'slowMs' : kind
  const read = (id: EndpointId): number | boolean => usersDiskFault(run, id)[part]
  const before = new Map(ids.map((id) => [id, read(id)]))
  const deadForOtherReasons = ids.filter((id) => isDead(run, id) && !takesNoWrite(run, id))
  const reverse = async (previous: ReadonlyMap<EndpointId, number | boolean>): Promise<Reversal> => {
    const affected = [...previous.keys()]
    const names = affected.join(' ')
    const failing = affected.filter((id) => takesNoWrite(run, id) && !deadForOtherReasons.includes(id))
    for (const [id, value] of previous) run.cluster.setDisk([id], { ...run.cluster.diskOf(id), [part]: value })
    run.recordFault(faultRecord('undo', affected, `disk ${names}`))
    const restarted = await restartHalted(
      scope,
      failing.filter((id) => !takesNoWrite(run, id)),
    )
    const restarts = restarted.length === 0 ? '' : `, and restarted ${restarted.join(' ')}`
    return { text: `restored the previous disk state of ${names}${restarts}`, command: `disk ${names} ok` }
  }
  return () => recordNodeFault(scope, { text: `disk ${ids.join(' ')} ${kind}`, name: part, before, read, reverse })
}

/** Restarts those of the nodes that have halted on a disk error, and returns them. A node that the user has killed stays down. */
async function restartHalted({ run, session }: CommandScope, ids: readonly EndpointId[]): Promise<readonly EndpointId[]> {
  const { cluster, undoStack } = run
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

/** Damages each node's files, and says how. The caller must hold the nodes' locks, so that none restarts before the damage is recorded. */
async function damageFiles(scope: CommandScope, ids: readonly EndpointId[], fault: FileFault): Promise<string> {
  const { run } = scope
  const names = ids.join(' ')
  // The lab knows which part of its own log is synced, so it can damage that part while the node runs.
  const isOwnLog = run.mode.driver === undefined && fault.kind === 'flip' && fault.file === null && fault.byte === null
  const text = isOwnLog
    ? await run.cluster
        .flip(ids)
        .then(() => `flipped one bit in the log of ${names}; the damage is found at the next restart, and only "wipe" repairs it`)
    : `${(await run.cluster.damageFiles(ids, fault)).join('; ')}; next: restart ${names}`
  for (const id of ids) run.damaged.set(id, `disk ${fault.kind}`)
  recordForUndo(scope, { text: `disk ${names} ${fault.kind}`, whyIrreversible: 'the files are permanently changed' })
  return text
}

function applyDiskChange({ run, author }: CommandScope, id: EndpointId, change: DeviceChange): void {
  // Record the damage before injecting it, because the node may halt immediately.
  if (change.kind === 'full' || change.kind === 'fail') run.damaged.set(id, `disk ${change.kind}`)
  const current = run.cluster.diskOf(id)
  const wanted = changedDiskFault(current, change)
  const layered = (): DiskFault => ({ ...current, slowMs: layerChaosValue(run, `disk ${id}`, current.slowMs, wanted.slowMs) })
  run.cluster.setDisk([id], author === 'chaos' ? layered() : wanted)
}

function changedDiskFault(current: DiskFault, change: DeviceChange): DiskFault {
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
