/** `splitbrain chaos`: reads the flags into a plan, and hands the labs of that plan to `run`. */
import { ChaosRun } from '../../chaos/chaos-run.ts'
import type { Print } from '../../chaos/plan.ts'
import { withFailoverTime } from '../../chaos/rounds/failover-time.ts'
import { RoundSeries } from '../../chaos/rounds/round-series.ts'
import { exit } from '../../util/exit-code-table.ts'
import { type CliContext, printLines, withStopSignal } from '../context.ts'
import { type ChaosFlags, flagsOfRun } from '../flags/chaos-flags.ts'
import { readChaosPlan } from '../flags/chaos-plan.ts'
import { checkWritable } from '../output/output-files.ts'
import { runCommand } from './run.ts'

export async function chaosCommand(context: CliContext, flags: ChaosFlags): Promise<number> {
  const given = await readChaosPlan(flags)
  const reports = [flags.json, flags.junit].filter((file) => file !== undefined)
  // Measuring the failover time can take minutes, so a wrong path is refused first.
  checkWritable(reports)
  const output = context[reports.includes('-') ? 'stderr' : 'stdout']
  const print: Print = (lines) => printLines(output, lines)
  const plan = await withStopSignal(context, async (signal) => {
    const timed = await withFailoverTime(given, print, signal)
    if (timed === 'interrupted' || timed.rounds === 0 || timed.spec.mode.faults?.actions === undefined) return timed
    const { withOneTimeActions } = await import('../../chaos/rounds/one-time-actions.ts')
    return withOneTimeActions(timed, print, signal)
  })
  if (plan === 'interrupted') return exit.interrupted
  const series = await RoundSeries.prepare(plan, print)
  const chaos = new ChaosRun(plan, series)
  return runCommand(
    context,
    chaos.firstBatch,
    { ...flagsOfRun(flags), jobs: series.concurrency, tag: [], repeat: 1 },
    {
      firstSuite: plan.searches ? (suiteOutput, signal) => chaos.search(suiteOutput, signal) : undefined,
      playAll: (player) => chaos.playLabs(player),
      skipsPassedPages: plan.hunt !== null,
      recordsFailures: false,
      inOrder: true,
      areRounds: true,
      stopsAtViolation: plan.stopsAtViolation,
      reproduce: (round) => chaos.commandOf(round),
      amend: (round) => chaos.amend(round),
      reportsFindings: true,
      testNameOf: (round) => chaos.testNameOf(round),
    },
  )
}
