/** The links that a primary-backup system needs. */
import { isNode } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'

/** Implements `ModeHealth.needsLink`: backups exchange nothing with each other. */
export function isNotBetweenBackups(a: EndpointId, b: EndpointId, primary: EndpointId | null): boolean {
  return ![a, b].every((id) => isNode(id) && id !== primary)
}
