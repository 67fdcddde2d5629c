/** All that a lab must know about the computer that it runs on, which may be a simulated one. */
import { whyNotSimulated } from '../../../protocol/machine-mode.ts'
import type { Mode } from '../../../protocol/mode.ts'
import { writePage } from '../../../report/page/page-writer.ts'
import type { Simulation } from '../../../report/result.ts'
import { makeRunFolder, type RunFolder } from '../recording/run-folder.ts'

export interface LabComputer {
  /** The label of this run's results; null on the real computer. */
  simulation(): Simulation | null
  makeRunFolder(base: string, seed: number): RunFolder
  /** Writes a run's HTML page, and returns its size in bytes. */
  writePage(folder: string, file: string): Promise<number>
}

export const realComputer: LabComputer = {
  simulation: () => null,
  makeRunFolder: (base, seed) => makeRunFolder(base, seed, new Date()),
  writePage,
}

let current = realComputer

export function labComputer(): LabComputer {
  return current
}

/** A simulated computer has its own instance of this module, and calls this once. */
export function setLabComputer(computer: LabComputer): void {
  current = computer
}

/** Returns null if the mode can run on this computer. */
export function whyNotHere(mode: Mode): string | null {
  return current.simulation() === null ? null : whyNotSimulated(mode)
}

/** Returns the flags that repeat a simulated run, each after a space; empty for a real one. */
export function simulationFlags(simulation: Pick<Simulation, 'timing'> | null): string {
  return simulation === null ? '' : ` --simulated --timing ${simulation.timing}`
}
