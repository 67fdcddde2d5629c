/** Finds a mode's driver. Drivers are loaded on demand, so that a run loads only its own. */
import { assert } from '../protocol/assert.ts'
import type { Driver, DriverOptions } from './driver.ts'
import { MachineDriver } from './machine/driver.ts'
import { SERVER_SYSTEMS } from './servers/systems.ts'

/** Rejects with EnvironmentFailure if the nodes clearly cannot start, so that `reset` can refuse before it ends the running cluster. */
export async function checkCanStart(options: Pick<DriverOptions, 'mode' | 'nodes' | 'settings'>): Promise<void> {
  if (options.mode.driver === 'maelstrom') (await import('./maelstrom/node-program.ts')).checkProgramSetting(options.settings)
  await checkServersInstalled(options)
}

/** Rejects with EnvironmentFailure if the mode runs real servers, and one of their programs is missing. */
export async function checkServersInstalled(options: Pick<DriverOptions, 'mode' | 'nodes' | 'settings'>): Promise<void> {
  const loadSystem = SERVER_SYSTEMS[options.mode.driver ?? '']
  if (loadSystem !== undefined) await (await import('./servers/driver.ts')).checkServersCanStart(options, await loadSystem())
}

export async function openDriver(options: DriverOptions): Promise<Driver> {
  const { driver: name } = options.mode
  if (name === undefined) return new MachineDriver(options)
  if (name === 'maelstrom') return new (await import('./maelstrom/driver.ts')).MaelstromDriver(options)
  const loadSystem = SERVER_SYSTEMS[name]
  assert(loadSystem !== undefined, `the driver ${name} is registered`)
  return (await import('./servers/driver.ts')).openServerDriver(options, await loadSystem())
}
