/** Messages between clients, balancers and servers. A balancer has the same RPC interface as a server. */
import type { EndpointId } from '../../../protocol/machine.ts'
import { MAX_KEY_BYTES } from '../../../protocol/size-limits.ts'
import { readCount, readFields, readOneOf, readText } from '../../../util/schema.ts'
import { readEndpoint } from '../../shared/message-field-schemas.ts'

/** An RPC message. `RpcCaller` adds the request's `id`, and `JobInbox` echoes it in the reply as `re`. */
export interface RpcBody {
  readonly type: string
  readonly [field: string]: unknown
}

export interface JobRequest {
  readonly name: string
  /** The job's duration in microseconds, or null to use the setting `work`. */
  readonly workUs: number | null
}

const REFUSAL_CODES = ['overloaded', 'failed', 'no-server'] as const
export type JobRefusalCode = (typeof REFUSAL_CODES)[number]

export type JobReply =
  | { readonly type: 'done'; readonly server: EndpointId; readonly waitedUs: number; readonly workedUs: number }
  /** Reports that the job failed. `maybe` is true if an earlier attempt got no reply, so the job may have run after all. */
  | { readonly type: 'not-done'; readonly code: JobRefusalCode; readonly why: string; readonly maybe: boolean }

export function parseJobRequest(raw: RpcBody): JobRequest | undefined {
  const name = readText(raw.name, MAX_KEY_BYTES)
  const workUs = raw.workUs === null ? null : readCount(raw.workUs)
  return name === undefined || workUs === undefined ? undefined : { name, workUs }
}

export function parseJobReply(raw: RpcBody): JobReply | undefined {
  if (raw.type === 'done') {
    const [server, waitedUs, workedUs] = [readEndpoint(raw.server), readCount(raw.waitedUs), readCount(raw.workedUs)]
    return server === undefined || waitedUs === undefined || workedUs === undefined
      ? undefined
      : { type: 'done', server, waitedUs, workedUs }
  }
  const [code, why] = [readOneOf(raw.code, REFUSAL_CODES), readText(raw.why)]
  if (raw.type !== 'not-done' || code === undefined || why === undefined) return undefined
  return { type: 'not-done', code, why, maybe: raw.maybe === true }
}

export function parseRpcBody(raw: unknown): RpcBody | undefined {
  const fields = readFields(raw)
  return typeof fields?.type === 'string' ? (fields as RpcBody) : undefined
}
