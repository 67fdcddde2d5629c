import type { Simulation } from '../result.ts'
import type { ReportData } from './model.ts'

/** Returns the label of a run on a simulated computer. A run that has not ended has no result, so its first event supplies the timing. */
export function simulationOf({ result, story }: Pick<ReportData, 'result' | 'story'>): Simulation | undefined {
  const { timing } = story.started
  return result?.simulated ?? (timing === undefined ? undefined : { timing })
}
