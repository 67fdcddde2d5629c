import { processState } from '../../src/util/io/process-identity.ts'

/** A zombie process counts as dead. */
export function isAlive(pid: number): boolean {
  return processState(pid).alive
}
