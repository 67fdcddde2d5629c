/** Gives a command of the simulator the output and the warnings that the command line would. */
import { warningRule } from '../../src/cli/commands/sim-warnings.ts'

export function outputTo(lines: string[]) {
  const print = (line: string): void => void lines.push(line)
  return { print, ...warningRule({ print }) }
}
