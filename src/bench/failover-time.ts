/**
 * Measures failover time: from killing the leader until a retrying client gets a write acknowledged. Runs with the fast and the default
 * timing presets.
 */
import { openHealthyLab, runOrThrow } from './measurement/bench-lab.ts'
import { formatQuantiles } from './measurement/quantiles.ts'
import { inScratchFolder } from './measurement/scratch-folder.ts'

const ROUNDS = 20

export async function benchFailover(print: (line: string) => void): Promise<void> {
  for (const preset of ['fast', 'default'])
    print(
      `failover  ${preset.padEnd(8)} time from killing the leader to the first answered write: ${formatQuantiles(await measureFailovers(preset))}`,
    )
}

function measureFailovers(preset: string): Promise<number[]> {
  return inScratchFolder(async (scope) => {
    const lab = await openHealthyLab(scope, { settings: { preset } })
    const samples: number[] = []
    for (let round = 0; round < ROUNDS; round++) {
      await runOrThrow(lab, 'expect healthy within 15s', `put city before-${round} timeout=10s`)
      const killedMs = performance.now()
      await runOrThrow(lab, 'kill leader', `put city after-${round} timeout=10s`)
      samples.push(performance.now() - killedMs)
      await runOrThrow(lab, 'restart last')
    }
    return samples
  })
}
