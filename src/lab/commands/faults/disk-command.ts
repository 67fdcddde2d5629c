/** Executes `disk`: lists, copies and damages the files of single nodes. `disk-device-faults.ts` has the faults of the device. */

import type { FileFault } from '../../../cluster/file-faults.ts'
import type { ParsedCommand } from '../../../language/command-ast.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { escapeControls } from '../../../util/control-characters.ts'
import { type CommandScope, hasDisk, rememberLastTargets, resolveNodes } from '../../context/command-context.ts'
import { type CommandOutcome, ok, Refusal, report } from '../../run/command-outcome.ts'
import type { Run } from '../../run/run.ts'
import { changeDevices } from './disk-device-faults.ts'
import { faultRecord } from './fault-records.ts'
import { recordForUndo } from './undo-command.ts'

type DiskCommand = Extract<ParsedCommand, { name: 'disk' }>

export async function executeDisk(scope: CommandScope, { nodes, change, text }: DiskCommand): Promise<CommandOutcome> {
  const { run } = scope
  const { ids } = await resolveNodes(scope, nodes)
  const names = ids.join(' ')
  const diskless = ids.find((id) => !hasDisk(run, id))
  if (diskless !== undefined) throw new Refusal(`${diskless} has no disk: it stores nothing`)
  const recorded = (answer: string): CommandOutcome => {
    run.recordFault(faultRecord('disk', ids, `${names} ${change.kind}`))
    if (change.kind !== 'ok') rememberLastTargets(scope, ids)
    return ok(answer)
  }
  switch (change.kind) {
    case 'files':
      return report((await run.cluster.describeFiles(ids, change.file)).map(escapeControls))
    case 'sync':
      await run.cluster.syncFiles(ids)
      return ok(`the files of ${names} are on the disk`)
    case 'snapshot':
      await run.turns.runExclusive(ids, () => run.cluster.snapshot(ids))
      return ok(`copied the files of ${names}; to go back to them: disk ${names} restore`)
    case 'flip':
    case 'truncate':
    case 'restore':
      return recorded(await run.turns.runExclusive(ids, () => damageFiles(scope, ids, change)))
    default:
      return recorded(changeDevices(scope, ids, change, text))
  }
}

/** Damages each node's files, and says how. The caller must hold the nodes' locks, so that none restarts before the damage is recorded. */
async function damageFiles(scope: CommandScope, ids: readonly EndpointId[], fault: FileFault): Promise<string> {
  const answer = await injectDamage(scope.run, ids, fault)
  for (const id of ids) scope.run.injected.damaged.set(id, `disk ${fault.kind}`)
  recordForUndo(scope, { text: `disk ${ids.join(' ')} ${fault.kind}`, whyIrreversible: 'the files are permanently changed' })
  return answer
}

async function injectDamage({ mode, cluster }: Run, ids: readonly EndpointId[], fault: FileFault): Promise<string> {
  const names = ids.join(' ')
  const isAnyBit = fault.kind === 'flip' && fault.file === null && fault.byte === null
  // The lab knows which part of its own log is synced, so it can damage that part while the node runs.
  if (isAnyBit && mode.driver === undefined) {
    await cluster.flip(ids)
    return `flipped one bit in the log of ${names}; the damage is found at the next restart, and only "wipe" repairs it`
  }
  const damages = await cluster.damageFiles(ids, fault)
  return `${damages.join('; ')}; next: restart ${names}`
}
