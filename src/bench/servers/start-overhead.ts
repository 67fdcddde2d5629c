/** Measures what the lab adds to the start of real servers: the built CLI's time to its first write, against the same servers without it. */
import { SERVER_SYSTEMS } from '../../drivers/servers/systems.ts'
import { optionsFromSettings } from '../../lab/run/options-from-settings.ts'
import { loadMode } from '../../modes/load-mode.ts'
import { assert } from '../../protocol/assert.ts'
import { ProgramNotInstalled } from '../../util/io/environment-errors.ts'
import { timeFirstWrite } from '../measurement/first-write.ts'
import { quantile } from '../measurement/quantiles.ts'
import { inScratchFolder } from '../measurement/scratch-folder.ts'
import { measureDirectStart } from './direct-start.ts'

const MODES = ['etcd', 'redis', 'postgres']
/** An election or a round of Sentinel's announcements takes a random time, so a single start says little. */
const ROUNDS = 9

export async function benchServers(print: (line: string) => void, modes = MODES, rounds = ROUNDS): Promise<void> {
  print(
    `servers   time from start to the first answered write, 3 nodes; median and range of ${rounds} starts. Goal: the lab adds at most 500 ms`,
  )
  for (const name of modes) {
    const result = await compareStarts(name, rounds).catch((error: unknown) =>
      error instanceof ProgramNotInstalled ? `skipped: ${error.message}` : Promise.reject(error),
    )
    print(`          ${name.padEnd(9)} ${result}`)
  }
}

async function compareStarts(name: string, rounds: number): Promise<string> {
  const options = { ...optionsFromSettings(await loadMode(name), []), runId: 1 }
  const createSystem = await SERVER_SYSTEMS[name]?.()
  assert(createSystem !== undefined, `${name} mode runs real servers`)
  const directMs: number[] = []
  const labMs: number[] = []
  for (let round = 0; round < rounds; round++) {
    directMs.push(await inScratchFolder(({ folder }) => measureDirectStart(options, createSystem, folder)))
    labMs.push((await inScratchFolder(({ folder }) => timeFirstWrite(folder, ['--mode', name]))).ms)
  }
  const format = (ms: readonly number[]): string =>
    `${quantile(ms, 0.5).toFixed(0)} ms (${Math.min(...ms).toFixed(0)} to ${Math.max(...ms).toFixed(0)})`
  return `the lab adds ${(quantile(labMs, 0.5) - quantile(directMs, 0.5)).toFixed(0)} ms: ${format(labMs)} with the lab, ${format(directMs)} without it`
}
