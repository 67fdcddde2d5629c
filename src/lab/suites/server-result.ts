/** Collects what real servers and their clients have said about themselves, for the result of a lab or a session. */
import type { SuiteResult } from '../../report/result.ts'
import type { Run } from '../run/run.ts'

export type ServerResult = Pick<SuiteResult, 'serverVersion'>

export function serverResultOf({ driver }: Run): ServerResult {
  const { serverVersion } = driver
  return { ...(serverVersion !== undefined && { serverVersion }) }
}
