/** Validation of the replies that nodes send to clients. A malformed reply parses to null. */

import { readCount, readFields, readFlag, readList, readNullable, readOneOf, readPair, readText } from '../../../util/schema.ts'
import { readEndpoint, readValue } from '../../shared/message-field-schemas.ts'
import type { MessageBody } from '../core/node-context.ts'
import { parseMembershipChanges } from '../membership/history-parse-and-merge.ts'
import type { RingChange } from '../ring/ring-types.ts'
import type { DynamoReply, QuorumTally, ReadVersion, RefusalCode } from '../rpc/client-messages.ts'
import { parseCausalContext, parseWriteId } from '../versions/version-parsers.ts'

const REFUSAL_CODES: readonly RefusalCode[] = [
  'siblings',
  'too-large',
  'malformed',
  'not-here',
  'overloaded',
  'busy',
  'no-change',
  'no-member',
  'silent',
]
const MAX_NODES = 1_024
const MAX_VERSIONS = 8_192

export function parseClientReply(body: MessageBody): DynamoReply | null {
  const reply = parseByType(body)
  const map = readText(body.map)
  if (reply === undefined) return null
  return map === undefined ? reply : { ...reply, map }
}

function parseByType(body: MessageBody): DynamoReply | undefined {
  switch (body.type) {
    case 'done':
      return parseDone(body)
    case 'unmet':
      return parseUnmet(body)
    case 'refused': {
      const code = readOneOf(body.code, REFUSAL_CODES)
      const why = readText(body.why)
      const maybe = readFlag(body.maybe)
      if (code === undefined || why === undefined || maybe === undefined) return undefined
      return { type: 'refused', code, why, maybe, ...parseOptionalHistory(body) }
    }
    case 'map': {
      const history = parseMembershipChanges(body.history)
      return history === null ? undefined : { type: 'map', history }
    }
    case 'changed': {
      const node = readEndpoint(body.node)
      return node === undefined ? undefined : { type: 'changed', node, ...parseOptionalHistory(body) }
    }
    default:
      return undefined
  }
}

function parseOptionalHistory({ history }: MessageBody): { readonly history?: readonly RingChange[] } {
  const changes = parseMembershipChanges(history)
  return changes === null ? {} : { history: changes }
}

function parseDone(body: MessageBody): DynamoReply | undefined {
  const tally = parseTally(body)
  const context = parseCausalContext(body.context)
  const versions = readNullable(body.versions, (raw) => readList(raw, parseVersion, MAX_VERSIONS))
  return tally === undefined || context === undefined || versions === undefined ? undefined : { type: 'done', ...tally, context, versions }
}

function parseUnmet(body: MessageBody): DynamoReply | undefined {
  const tally = parseTally(body)
  const needed = readCount(body.needed)
  const maybe = readFlag(body.maybe)
  const missing = readList(body.missing, readEndpoint, MAX_NODES)
  if (tally === undefined || needed === undefined || maybe === undefined || missing === undefined) return undefined
  return { type: 'unmet', ...tally, needed, missing, maybe }
}

function parseTally(body: MessageBody): QuorumTally | undefined {
  const node = readEndpoint(body.node)
  const got = readCount(body.got)
  const of = readCount(body.of)
  const fallbacks = readList(body.standIns, (raw) => readPair(raw, readEndpoint, readEndpoint), MAX_NODES)
  if (node === undefined || got === undefined || of === undefined || fallbacks === undefined) return undefined
  const tally = { node, got, of, standIns: fallbacks }
  if (body.distanceUs === undefined) return tally
  const zone = readText(body.zone)
  const distanceUs = readDistanceUs(body)
  return zone === undefined ? { ...tally, distanceUs } : { ...tally, distanceUs, zone }
}

/** Returns the time that a node reports to have spent on distances. A node reports none without zones. */
export function readDistanceUs({ distanceUs }: MessageBody): number {
  return typeof distanceUs === 'number' && distanceUs > 0 ? distanceUs : 0
}

function parseVersion(raw: unknown): ReadVersion | undefined {
  const fields = readFields(raw)
  const op = parseWriteId(fields?.op)
  const value = readValue(fields?.value)
  return op === undefined || value === undefined ? undefined : { op, value }
}
