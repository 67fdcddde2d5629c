/** Passes the health probe's pings through a balancer, so that they take the path of a job. They leave no trace in the balancer's state. */
import { PROBE, PROBE_KEY } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { RpcBody } from '../rpc/messages.ts'

interface Relayed {
  readonly to: EndpointId
  readonly message: RpcBody
}

/** Returns the messages to pass on, or null if this one is not the probe's. A probe of the balancer itself goes to every server. */
export function relayProbe(from: EndpointId, body: RpcBody, servers: readonly EndpointId[]): readonly Relayed[] | null {
  if (from === PROBE && typeof body.probed === 'string') {
    const message = { type: 'ping', id: `${PROBE_KEY}\n${body.probed}\n${body.id}` }
    return (servers.includes(body.probed) ? [body.probed] : servers).map((to) => ({ to, message }))
  }
  if (typeof body.re !== 'string' || !body.re.startsWith(PROBE_KEY)) return null
  const [, probed = '', re = ''] = body.re.split('\n')
  return [{ to: PROBE, message: { type: 'here', probed, re } }]
}
