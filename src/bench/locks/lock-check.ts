/** Measures `splitbrain check --model locks` as a whole command, on histories with timeouts and on one without. */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { packagePath } from '../../package.ts'
import { inScratchFolder } from '../measurement/scratch-folder.ts'
import { type CommandCost, measureCommand } from '../measurement/whole-command.ts'
import { lockHistory } from './lock-history.ts'

const SIZES = [100_000, 1_000_000]
const TIMEOUT_SHARES = [0.005, 0.05]

export function benchLocks(print: (line: string) => void): Promise<void> {
  return inScratchFolder(async ({ folder }) => {
    const file = join(folder, 'history.jsonl')
    const measure = async (size: number, timeoutShare: number): Promise<CommandCost> => {
      const lines = Iterator.from(lockHistory(size, timeoutShare, 'locks')).map((event) => `${JSON.stringify(event)}\n`)
      await writeFile(file, lines.toArray().join(''))
      return measureCommand(folder, [packagePath('bin/splitbrain.js'), 'check', file, '--model', 'locks'])
    }
    for (const size of SIZES) {
      const calm = await measure(size, 0)
      print(`locks     ${size} operations without timeouts: ${describe(calm)}`)
      for (const share of TIMEOUT_SHARES) {
        const cost = await measure(size, share)
        print(`          with ${share * 100} % timeouts: ${describe(cost)}; ${(cost.seconds / calm.seconds).toFixed(2)} times as long`)
      }
    }
  })
}

function describe({ seconds, peakMb }: CommandCost): string {
  return `${seconds.toFixed(2)} s, peak ${peakMb} MB`
}
