/** All that a lab must know about the computer that it runs on, which may be a simulated one. */

import type { Mode } from '../../../protocol/mode.ts'
import { writePage } from '../../../report/page/page-writer.ts'
import type { Simulation } from '../../../report/result.ts'
import type { AttachableLab } from '../../attach/attach-server.ts'
import { type DashboardEndpoint, openDashboardEndpoint } from '../../attach/dashboard-socket.ts'
import { makeRunFolder, type RunFolder } from '../recording/run-folder.ts'

export interface LabComputer {
  /** The label of this run's results; null on the real computer. */
  simulation(): Simulation | null
  /** Returns null if the mode can run on this computer. */
  whyNot(mode: Mode): string | null
  /** Makes the run that starts next independent of all earlier ones. The first call must precede all time measurements. */
  fixTiming(): Promise<void>
  openDashboard(lab: AttachableLab): Promise<DashboardEndpoint | null>
  makeRunFolder(base: string, seed: number): RunFolder
  /** Writes a run's HTML page, and returns its size in bytes. */
  writePage(folder: string, file: string): Promise<number>
}

export const realComputer: LabComputer = {
  simulation: () => null,
  whyNot: () => null,
  fixTiming: async () => {},
  openDashboard: openDashboardEndpoint,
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
