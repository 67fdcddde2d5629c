import type { EndpointId } from '../machine/contract.ts'
import type { HelperKind, Mode } from './mode.ts'

/** What a process beside the nodes is, by the letter of its name; undefined for a node. */
export function kindOf({ helperKinds = [] }: Pick<Mode, 'helperKinds'>, id: EndpointId): HelperKind | undefined {
  return helperKinds.find(({ letter }) => id.startsWith(letter))
}

/** Whether this is the status of a replicated helper that does not decide now. One that has not reported yet counts as a standby. */
export function isStandby(status: unknown): boolean {
  return typeof status !== 'object' || status === null || ('role' in status && status.role === 'standby')
}
