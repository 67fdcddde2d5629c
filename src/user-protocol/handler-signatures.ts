/** Implements `me.sign` and `verify`, and decides for whom a process may sign. */
import { isHelper, isNode } from '../protocol/endpoint-ids.ts'
import { SIMULATED_SIGNATURES, type Signatures } from '../protocol/signatures.ts'
import type { Environment } from './process-state.ts'
import { ProtocolMistake } from './protocol-errors.ts'
import { isClientId } from './resolved-definition.ts'

export function signAs({ id, signatures = SIMULATED_SIGNATURES }: Environment, text: string, account: string = id): string {
  if (typeof text !== 'string') throw new ProtocolMistake('me.sign needs a string: me.sign(JSON.stringify(value))')
  if (account === id) return signatures.sign(id, text)
  if (!isClientId(id)) throw new ProtocolMistake(`${id} can sign only as itself. Write me.sign(text)`)
  if (typeof account !== 'string' || isNode(account) || isHelper(account) || isClientId(account))
    throw new ProtocolMistake(
      `${id} cannot sign for ${JSON.stringify(account)}. An account is a name that is not a process id, such as alice`,
    )
  return signatures.sign(account, text)
}

/** Returns false for arguments that are not texts, since they may come from a lying node's message. */
export function verifySignature(signatures: Signatures | undefined, signer: unknown, text: unknown, signature: unknown): boolean {
  if (typeof signer !== 'string' || typeof text !== 'string' || typeof signature !== 'string') return false
  return (signatures ?? SIMULATED_SIGNATURES).verify(signer, text, signature)
}
