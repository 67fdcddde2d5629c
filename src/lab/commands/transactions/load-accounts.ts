/** Opens the accounts between which a load of transfers moves money. */
import { finalReadClients } from '../../../history/final-read-clients.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { accountKeys, OPENING_BALANCE } from '../../../workload/load/transaction-load.ts'
import { type CommandOutcome, fail } from '../../run/command-outcome.ts'
import type { Run } from '../../run/run.ts'

/** Gives each absent account its opening balance. Resolves to null, or to the failure of `load start` if an account cannot be opened. */
export async function openAccounts(run: Run, count: number, timeoutMs: number): Promise<CommandOutcome | null> {
  const waiting = accountKeys(count)
  const open = async (client: EndpointId): Promise<CommandOutcome | null> => {
    for (let key = waiting.shift(); key !== undefined; key = waiting.shift()) {
      let result = await run.operate(client, { f: 'get', key, value: null, timeoutMs })
      if (result.outcome === 'ok' && result.value == null)
        result = await run.operate(client, { f: 'cas', key, value: [null, String(OPENING_BALANCE)], timeoutMs })
      // A cas that found a value shows that the account exists.
      if (result.outcome !== 'ok' && result.was == null)
        return fail(
          result.code ?? 'timeout',
          `the load did not start: the account "${key}" could not be created (${result.why ?? 'no answer'})`,
        )
    }
    return null
  }
  return (await Promise.all(finalReadClients.slice(0, count).map(open))).find((failure) => failure !== null) ?? null
}
