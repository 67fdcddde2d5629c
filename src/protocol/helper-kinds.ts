/** Classifies helper processes by their id and status. */
import type { EndpointId } from './machine.ts'
import type { HelperKind, Mode } from './mode.ts'

/** Looks up a helper's kind by the first letter of its id. Returns undefined for a node. */
export function helperKindOf({ helperKinds = [] }: Pick<Mode, 'helperKinds'>, id: EndpointId): HelperKind | undefined {
  return helperKinds.find(({ letter }) => id.startsWith(letter))
}

/** Whether this is the status of a replicated helper that is not the active one. A helper that has not reported yet counts as a standby. */
export function isStandby(status: unknown): boolean {
  return typeof status !== 'object' || status === null || ('role' in status && status.role === 'standby')
}
