/** Implements `lab.env()`: makes an application in the test's own process a client of the lab, and returns its variables. */
import type { Lab } from '../lab/lab.ts'
import { UsageError } from '../util/usage-error.ts'

export async function inProcessEnvironment({ run, stopped }: Lab, client: string): Promise<Readonly<Record<string, string>>> {
  const { driver, mode } = run
  if (stopped.aborted) throw new UsageError('the lab is closed')
  if (driver.environment === undefined)
    throw new UsageError(
      `env() needs real servers, but ${mode.name} mode has none. Use the mode etcd, redis or postgres, or a service file`,
    )
  if (!/^c\d{1,2}$/.test(client)) throw new UsageError(`env takes the id of a client, c0 to c99, not ${JSON.stringify(client)}`)
  // A fault such as `isolate n1` covers only the clients that the run knows.
  await run.client(client)
  driver.addInProcessCaller?.(client)
  return driver.environment(client)
}
