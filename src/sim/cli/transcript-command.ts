/**
 * `splitbrain sim --transcript FILE`: runs a file of commands and expected output in the simulator, and prints it with the actual output.
 */

import { exit } from '../../util/exit-code-table.ts'
import { readBounded } from '../../util/io/bounded-read.ts'
import { EnvironmentFailure, systemReasonOf } from '../../util/io/environment-errors.ts'
import { TranscriptError } from '../transcript/interpreter.ts'
import { type ModeLoader, playTranscript } from '../transcript/player.ts'

/** Returns the exit code: 0 if the output matches, 1 if it differs, 2 if the file is not a valid transcript. */
export async function runTranscriptCommand(file: string, loadMode: ModeLoader, print: (line: string) => void): Promise<number> {
  let text: string
  try {
    text = readBounded(file).toString()
  } catch (cause) {
    throw new EnvironmentFailure(`cannot read ${file}: ${systemReasonOf(cause)}`, cause)
  }
  try {
    const played = await playTranscript(text, loadMode)
    print(played.text.trimEnd())
    const { difference } = played
    if (difference === null) return exit.passed
    const first = difference.actual.findIndex((row, at) => row !== difference.expected[at])
    const at = first === -1 ? difference.actual.length : first
    const [expected, actual] = [difference.expected[at] ?? 'nothing more', difference.actual[at] ?? 'nothing more']
    print(`\n${file}:${difference.line} does not match the run: expected "${expected}", got "${actual}"`)
    return exit.failed
  } catch (error) {
    if (!(error instanceof TranscriptError)) throw error
    print(`${file}: ${error.message}`)
    return exit.usage
  }
}
