/** Turns an entry of a client's script into the operation that its handler gets, as the simulator builds it. */
import type { Id, Op, Random, Request } from '../../protocol/public/types.ts'
import { toModeRequest } from '../../user-protocol/mode.ts'
import { toOp } from '../../user-protocol/operations.ts'
import type { Program } from '../../user-protocol/resolved-definition.ts'
import { drawRequest, drawRequestOf } from '../../user-protocol/rules-and-workload.ts'
import type { PlannedOperation } from '../bounds.ts'

export interface Caller {
  readonly client: Id
  readonly seq: number
  /** The value that a `cas` expects. */
  readonly seen: string | null
  readonly nodes: readonly Id[]
}

export function drawOperation(program: Program, planned: PlannedOperation, caller: Caller, random: Random): Op {
  return toOp(toModeRequest(requestOf(program, planned, caller, random), program), caller.client, caller.seq, program)
}

function requestOf(program: Program, planned: PlannedOperation, { client, seq, seen, nodes }: Caller, random: Random): Request {
  if (typeof planned === 'object' && planned !== null) return planned
  const context = { client, unique: `${client}-${seq}`, random, nodes }
  if (planned === null) return drawRequest(program, context, { lastSeen: () => seen })
  return drawRequestOf(program, planned, context, { lastSeen: () => seen })
}
