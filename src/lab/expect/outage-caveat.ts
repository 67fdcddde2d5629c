/** Keeps a system from being accused of an outage that the lab may have caused. */

import type { Claim, ParsedCommand } from '../../language/command-ast.ts'
import type { CommandScope } from '../context/command-context.ts'
import type { CommandOutcome } from '../run/command-outcome.ts'

/** Turns the failure of a claim that the system serves into `unknown`, if the driver knows such a cause. */
export async function withOutageCaveat({ run }: CommandScope, command: ParsedCommand, outcome: CommandOutcome): Promise<CommandOutcome> {
  if (command.name !== 'expect' || outcome.status !== 'fail' || command.expectation.not || !claimsService(command.expectation.claim))
    return outcome
  const caveat = (await run.driver.outageCaveat?.()) ?? null
  return caveat === null ? outcome : { ...outcome, status: 'unknown', text: `${outcome.text}; no verdict, since ${caveat}` }
}

function claimsService(claim: Claim): boolean {
  if (claim.kind === 'comparison') return claim.fact.kind === 'acked' && ['>', '>='].includes(claim.op)
  const { statement } = claim
  return statement.kind === 'recovered' || (statement.kind === 'health' && statement.state === 'healthy')
}
