/** clock and disk: faults inside one machine that no network rule can make. */
import { type ClockFault, type DiskFault, SOUND_DISK, STEADY_CLOCK } from '../../host/ipc.ts'
import type { EndpointId } from '../../machine/contract.ts'
import { type Done, ok, Refusal } from '../answer.ts'
import type { BendCommand } from '../language/ast.ts'
import type { Run } from '../run/run.ts'
import { keepsData, nodesOf, rememberLast, type Scope } from '../scope.ts'

type ClockCommand = Extract<BendCommand, { name: 'clock' }>
type DiskCommand = Extract<BendCommand, { name: 'disk' }>

export async function executeClock(scope: Scope, command: ClockCommand): Promise<Done> {
  const { run } = scope
  const { ids } = await nodesOf(scope, command.nodes)
  const names = ids.join(' ')
  for (const id of ids) {
    const now = run.cluster.clockOf(id)
    const wanted = bentClock(now, command.change)
    const own = (): ClockFault => ({ ...now, skewMs: laidOver(run, `clock ${id}`, now.skewMs, wanted.skewMs) })
    run.cluster.setClock([id], scope.author === 'chaos' ? own() : wanted)
  }
  run.faulted(`clock ${names} ${command.change.kind}`)
  if (command.change.kind === 'ok')
    return ok(`the clocks of ${names} are ${scope.author === 'chaos' ? 'as others left them' : 'true again'}`)
  rememberLast(scope, ids)
  return ok(`changed the clock of ${names}; undo: clock ${names} ok`)
}

/** Chaos gives back what it found, unless somebody has set another amount since. `wanted`: zero takes back. */
function laidOver({ chaosBends }: Run, what: string, now: number, wanted: number): number {
  const before = chaosBends.get(what)
  chaosBends.delete(what)
  if (wanted === 0) return before?.laid === now ? before.found : now
  chaosBends.set(what, { found: now, laid: wanted })
  return wanted
}

function bentClock(now: ClockFault, change: ClockCommand['change']): ClockFault {
  switch (change.kind) {
    case 'ok':
      return STEADY_CLOCK
    case 'skew':
      return { ...now, skewMs: change.ms }
    case 'drift':
      return { ...now, drift: change.fraction }
  }
}

export async function executeDisk(scope: Scope, { nodes, change }: DiskCommand): Promise<Done> {
  const { run } = scope
  const { ids } = await nodesOf(scope, nodes)
  const names = ids.join(' ')
  const without = ids.find((id) => !keepsData(run, id))
  if (without !== undefined) throw new Refusal(`${without} has no disk: it stores nothing`)
  if (change.kind === 'flip') await run.turns.take(ids, () => flip(run, ids))
  else for (const id of ids) bendOne(scope, id, change)
  run.faulted(`disk ${names} ${change.kind}`)
  if (change.kind !== 'ok') rememberLast(scope, ids)
  switch (change.kind) {
    case 'ok':
      return ok(`the disks of ${names} ${scope.author === 'chaos' ? 'are as others left them' : repaired(run, ids)}`)
    case 'flip':
      return ok(`flipped one bit in the log of ${names}; it shows at the next restart, and wipe is the only cure`)
    case 'slow':
      return ok(`disk of ${names}: slow; undo: disk ${names} ok`)
    case 'full':
    case 'fail':
      return ok(`disk of ${names}: ${change.kind}; undo: disk ${names} ok, then restart ${names}`)
  }
}

function repaired({ cluster }: Run, ids: readonly EndpointId[]): string {
  const flipped = ids.filter((id) => cluster.hasFlippedBit(id)).join(' ')
  if (flipped === '') return 'are sound again'
  return `work, but that does not repair the flipped bit in the log of ${flipped}; only wipe ${flipped} does`
}

/** In their turn, so that no restart reads the disk before its damage is known. */
async function flip(run: Run, ids: readonly EndpointId[]): Promise<void> {
  await run.cluster.flip(ids)
  for (const id of ids) run.damaged.set(id, 'disk flip')
}

function bendOne({ run, author }: Scope, id: EndpointId, change: DiskCommand['change']): void {
  // Known before it strikes, for a node may halt on it at once.
  if (change.kind === 'full' || change.kind === 'fail') run.damaged.set(id, `disk ${change.kind}`)
  const now = run.cluster.diskOf(id)
  const wanted = bentDisk(now, change)
  const own = (): DiskFault => ({ ...now, slowMs: laidOver(run, `disk ${id}`, now.slowMs, wanted.slowMs) })
  run.cluster.setDisk([id], author === 'chaos' ? own() : wanted)
}

function bentDisk(now: DiskFault, change: DiskCommand['change']): DiskFault {
  switch (change.kind) {
    case 'slow':
      return { ...now, slowMs: change.ms }
    case 'full':
      return { ...now, full: true }
    case 'fail':
      return { ...now, fail: true }
    case 'ok':
      return SOUND_DISK
    case 'flip':
      return now
  }
}
