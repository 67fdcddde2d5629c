/** Executes `let`, `expect`, `always`, `mark`, `period` and `set`. */

import type { AssertionCommand, Expectation, SettingChange } from '../../language/command-ast.ts'
import { findTimeoutConflict } from '../../language/zone-settings.ts'
import { NOTHING_LOST } from '../../models/id-workload.ts'
import { waitUntilReady } from '../context/cluster-readiness.ts'
import { type CommandScope, resolveNodes } from '../context/command-context.ts'
import { noteExpectedFailures } from '../exercised/asserted-failure.ts'
import { warnIfNothingCounted } from '../exercised/counter-warnings.ts'
import type { AlwaysMonitor } from '../expect/always-monitor.ts'
import { holdsForCount } from '../expect/counter-claims.ts'
import { createFactReader } from '../expect/fact-reader.ts'
import { holdsIn } from '../expect/health-expectation.ts'
import { expectOfEndedRequests } from '../expect/open-requests.ts'
import { describeRange } from '../expect/value-range.ts'
import { warnIfCountedEarlier, warnIfNoOperation } from '../expect/warnings/stale-evidence.ts'
import { warnIfOnlyPredicted } from '../expect/warnings/unconfirmed-health.ts'
import { type CommandOutcome, ok, Refusal } from '../run/command-outcome.ts'

export async function executeAssertion(scope: CommandScope, command: AssertionCommand, always: AlwaysMonitor): Promise<CommandOutcome> {
  const { run, session } = scope
  switch (command.name) {
    case 'let':
      return executeLet(scope, command)
    case 'expect':
      return expectAndWarn(scope, command.expectation)
    case 'always':
      // A program or a pipe may arm a rule before the first election. The start of a cluster is no violation.
      if (run.history.recorder.faults().length === 0 && run.clock.speed === 1) await waitUntilReady(scope, scope.signal, 0)
      await always.arm(command.expectation, scope.line)
      return ok('this condition is checked until the lab ends')
    case 'mark':
      await always.acrossMark(async () => session.setMark(run.clock.nowNs(), await run.passedMessages()))
      return ok('the counters and the health timeline start again from now')
    case 'period':
      return changePeriod(scope, command.period)
    case 'set':
      refuseInvalidSettings(scope, command.settings)
      for (const { name, value } of command.settings) await run.set(name, value)
      return ok(command.settings.map(({ name, value }) => `${name}=${value}`).join(' '))
  }
}

function changePeriod({ run }: CommandScope, name: string | null): CommandOutcome {
  const { current } = run.record.periods
  if (name === null && current === null) throw new Refusal('no period is going on. To begin one, type "period NAME"')
  run.record.periods.change(name, run.clock.nowNs())
  return ok(name === null ? `the period "${current}" has ended` : `the period "${name}" begins`)
}

/** An expectation that takes this long has waited for the cluster, and has not just asked it. */
const WAITED_NS = 250e6

async function expectAndWarn(scope: CommandScope, expectation: Expectation): Promise<CommandOutcome> {
  const { run, session } = scope
  const { time } = expectation
  const isWatched = time?.kind === 'for' || time?.steadyMs !== undefined
  const isFirst = session.isIdleSinceMark && !isWatched
  const startNs = run.clock.nowNs()
  const followsLastChange = session.mark.ns - (run.record.changes.last?.atNs ?? 0) < WAITED_NS
  const outcome = await expectOfEndedRequests(scope, expectation)
  if (isWatched || run.clock.nowNs() - startNs >= WAITED_NS) session.isIdleSinceMark = false
  if (outcome.status !== 'ok') return outcome
  const { not, claim } = expectation
  const statement = claim.kind === 'statement' ? claim.statement : null
  if (not && statement?.kind === 'verdict') session.statedViolations.add(statement.checker)
  const isAboutLoss = claim.kind === 'comparison' && claim.fact.kind === 'figure' && claim.fact.figure.name === 'lost-writes'
  if (isAboutLoss && !holdsForCount(session, expectation, 0)) session.statedViolations.add(NOTHING_LOST)
  // A check is as recent as its own evidence.
  if (statement?.kind === 'verdict' && !not) session.hasJudged = true
  else session.noteJudged(run.clock.nowNs())
  noteExpectedFailures(scope, expectation)
  // After `kill` and `mark`, the wait for the effect is what the counter has seen.
  const sawEffect = outcome.facts?.waitedFor !== undefined && followsLastChange
  warnIfNothingCounted(scope, expectation, isFirst && !sawEffect)
  warnIfNoOperation(scope, expectation)
  warnIfCountedEarlier(scope, expectation)
  if (holdsIn(expectation, 'degraded') && holdsIn(expectation, 'unhealthy')) scope.run.faultWatch.onFailureClaimed()
  await warnIfOnlyPredicted(scope, expectation)
  return outcome
}

/** Refuses settings that are valid one by one but conflict with each other or with the current ones. */
function refuseInvalidSettings({ run }: CommandScope, changes: readonly SettingChange[]): void {
  const wanted = { ...run.settings, ...Object.fromEntries(changes.map(({ name, value }) => [name, value])) }
  const why = findTimeoutConflict(run.mode, wanted) ?? run.mode.validateSettings?.(wanted, run.cluster.ids.length) ?? null
  if (why !== null) throw new Refusal(why)
}

async function executeLet(scope: CommandScope, command: Extract<AssertionCommand, { name: 'let' }>): Promise<CommandOutcome> {
  const { session } = scope
  if (command.value.kind === 'set') {
    const { ids } = await resolveNodes(scope, command.value.set)
    session.variables.set(command.variable, ids)
    session.ranges.delete(command.variable)
    return ok(`$${command.variable} is ${ids.join(' ')}`)
  }
  const [observation, ...more] = await (await createFactReader(scope, command.value.fact))()
  if (observation === undefined || more.length > 0) throw new Refusal('"let" stores exactly one value, so ask about exactly one node')
  if (observation.silent !== undefined) throw new Refusal(`${observation.of} cannot be determined: ${observation.silent}`)
  session.variables.set(command.variable, observation.ids ?? observation.value)
  const { range } = observation
  session.ranges.set(command.variable, range)
  if (range !== undefined) return { ...ok(`$${command.variable} is ${describeRange(range)}`), note: range.why }
  const outcome = ok(`$${command.variable} is ${observation.value ?? 'none'}`)
  return observation.remark === undefined ? outcome : { ...outcome, note: observation.remark }
}
