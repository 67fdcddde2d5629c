/** Checks a stranger's recording, and replays it. */

import { labContext } from '../../lab/context/lab-file-context.ts'
import { parseLine } from '../../language/parser/command-parser.ts'
import { loadMode } from '../../modes/load-mode.ts'
import { hasReachedChange, mustWait, playToPlace } from './catch-up.ts'
import { whyNotCommand } from './page-rules.ts'
import type { GivenCommand, RecordedRun } from './recorded-run.ts'
import { type CatchUp, type Input, type Recording, Refused, TICK_MS, type TimedInput } from './recording.ts'

export interface ReplayListener {
  onCommand(line: string, given: GivenCommand): void
  onTick(): void
}

/**
 * Rejects with Refused if a line is one that the page does not run, so that the user need not wait until the replay reaches it. A line
 * that depends on the run, such as one with a variable, is checked only then.
 */
async function checkLines({ lab }: RecordedRun, inputs: readonly TimedInput[]): Promise<void> {
  let { mode } = lab.run
  for (const input of inputs) {
    const parsed = 'line' in input ? parseLine(input.line, { ...labContext, mode }) : null
    if (parsed?.ok !== true) continue
    const { command } = parsed
    const why = whyNotCommand(command)
    if (why !== null) throw new Refused(`it has the command "${command.text}", but ${why}`)
    if (command.name === 'reset' && command.mode !== null) mode = await loadMode(command.mode)
  }
}

/**
 * Gives the run each input at its time, and resolves at `untilMs`. A line that this version cannot parse is left out. A challenge may take
 * longer than in the version that made the link, and is then played to its end. With `catchUp`, inputs may be delayed. With its
 * `place`, they end at the lesson's first change, and the lesson is played on to that place.
 */
export async function replay(run: RecordedRun, recording: Recording, listener: ReplayListener, catchUp?: CatchUp): Promise<void> {
  const { inputs, untilMs, origin } = recording
  const place = catchUp?.place
  await checkLines(run, inputs)
  let next = 0
  let delayMs = 0
  const isDue = (atMs: number): boolean => atMs + delayMs <= run.nowMs
  const isDelayed = (): boolean => catchUp !== undefined && isDue(inputs[next]?.atMs ?? untilMs) && mustWait(run, inputs[next])
  const isGameBehind = (): boolean => {
    const { game, hash, player } = run
    if (game === undefined || origin === undefined || hash === origin.hash || player?.state.phase.kind === 'broken') return false
    return next < inputs.length || game.activity !== 'waiting'
  }
  while (!isDue(untilMs) || isDelayed() || isGameBehind()) {
    if (place !== undefined && hasReachedChange(run, place)) break
    if (isDelayed()) delayMs += TICK_MS
    for (let input = inputs[next]; input !== undefined && isDue(input.atMs); input = inputs[++next]) {
      if (input.type === 'do' && !run.takesCommand) break
      give(run, input, listener)
    }
    await run.tick()
    listener.onTick()
  }
  if (place !== undefined) await playToPlace(run, place, (input) => give(run, input, listener), listener.onTick)
}

function give(run: RecordedRun, input: Input, listener: ReplayListener): void {
  if (!('line' in input)) {
    run.press(input)
    return
  }
  try {
    if (input.type === 'do') listener.onCommand(input.line, run.command(input.line))
    else run.tryLine(input.line)
  } catch (error) {
    if (error instanceof Refused) throw new Refused(`it has the command "${input.line}", but ${error.message}`)
    if ((error as { code?: unknown }).code !== 'usage') throw error
  }
}
