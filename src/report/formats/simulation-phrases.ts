/** The words with which all reports mark the results of a simulated computer. */
import type { Simulation, SuiteResult } from '../result.ts'

export const VIRTUAL_TIME_NOTE = 'Simulated times are virtual, and do not show the speed of a real computer.'

export function describeSimulation({ timing }: Simulation): string {
  return `simulated, timing ${timing}`
}

/** Returns the flags that repeat a simulated run, each after a space; empty for a real one. */
export function simulationFlags(simulation: Pick<Simulation, 'timing'> | null): string {
  return simulation === null ? '' : ` --simulated --timing ${simulation.timing}`
}

export function hasSimulated(suites: readonly SuiteResult[]): boolean {
  return suites.some(({ simulated }) => simulated !== undefined)
}

/** Marks the title of a table about these suites. `join` can put real and simulated runs of one lab into one table. */
export function titleWithSimulation(title: string, suites: readonly SuiteResult[]): string {
  if (!hasSimulated(suites)) return title
  return `${title} (${suites.every(({ simulated }) => simulated !== undefined) ? '' : 'partly '}simulated)`
}

export function simulationNotes(suites: readonly SuiteResult[]): readonly string[] {
  return hasSimulated(suites) ? [VIRTUAL_TIME_NOTE] : []
}
