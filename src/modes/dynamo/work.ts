/** Says how many operations each message of Dynamo carries, for a node with a capacity. */

import type { Work } from '../../protocol/machine.ts'
import { readFields } from '../../util/schema.ts'
import { selectTargets } from './coordinator/target-selection.ts'
import type { NodeContext } from './core/node-context.ts'

const REQUEST: Work = { kind: 'request', operations: 1 }
const REPLICA_REQUEST: Work = { kind: 'peer-request', operations: 1 }
const NO_NODES: ReadonlySet<string> = new Set()

/** Hints, anti-entropy and the transfer of a partition all send their keys as `items` or `hints`, in a request or in a reply. */
export function workOf(ctx: NodeContext, raw: unknown): Work | null {
  const body = readFields(raw) ?? {}
  if (body.type === 'replicate' || body.type === 'read') return REPLICA_REQUEST
  if (body.type === 'put' || body.type === 'get') return workOfRequest(ctx, body.key)
  if (body.type === 'forward') return workOfRequest(ctx, readFields(body.request)?.key)
  const keys = body.items ?? body.hints
  return Array.isArray(keys) && keys.length > 0 ? { kind: 'background', operations: keys.length } : null
}

/** A node that only forwards a request does no work for it. */
function workOfRequest(ctx: NodeContext, key: unknown): Work | null {
  if (typeof key !== 'string' || !ctx.membership.isMember) return null
  return selectTargets(ctx, key, NO_NODES).targets.some(({ node }) => node === ctx.id) ? REQUEST : null
}
