/** Executes `let`, `expect`, `always`, `mark` and `set`. */

import { waitUntilReady } from '../cluster-readiness.ts'
import { assertsFailedOperations } from '../exercised/asserted-failure.ts'
import { warnIfUncounted } from '../exercised/failure-limit-warning.ts'
import type { AlwaysMonitor } from '../expect/always-monitor.ts'
import { executeExpect } from '../expect/expectation-evaluator.ts'
import { createFactReader } from '../expect/fact-reader.ts'
import type { AssertionCommand, SettingChange } from '../language/command-ast.ts'
import { type CommandScope, resolveNodes } from './command-context.ts'
import { type CommandOutcome, ok, Refusal } from './command-outcome.ts'

export async function executeAssertion(scope: CommandScope, command: AssertionCommand, always: AlwaysMonitor): Promise<CommandOutcome> {
  const { run, session } = scope
  switch (command.name) {
    case 'let':
      return executeLet(scope, command)
    case 'expect': {
      const outcome = await executeExpect(scope, command.expectation)
      if (outcome.status === 'ok' && assertsFailedOperations(session, command.expectation)) session.background.expectFailedOperations()
      if (outcome.status === 'ok') warnIfUncounted(scope, command.expectation)
      return outcome
    }
    case 'always':
      // A program or a pipe may arm a rule before the first election. The start of a cluster is no violation.
      if (run.history.recorder.faults().length === 0 && run.clock.speed === 1) await waitUntilReady(scope, scope.signal, 0)
      await always.arm(command.expectation, scope.line)
      return ok('this condition is checked until the lab ends')
    case 'mark':
      await always.acrossMark(async () => session.setMark(run.clock.nowNs(), await run.passedMessages()))
      return ok('the counters and the health timeline start again from now')
    case 'set':
      refuseInvalidSettings(scope, command.settings)
      for (const { name, value } of command.settings) await run.set(name, value)
      return ok(command.settings.map(({ name, value }) => `${name}=${value}`).join(' '))
  }
}

/** Refuses settings that are valid one by one but conflict with each other or with the current ones. */
function refuseInvalidSettings({ run }: CommandScope, changes: readonly SettingChange[]): void {
  const wanted = { ...run.settings, ...Object.fromEntries(changes.map(({ name, value }) => [name, value])) }
  const why = run.mode.validateSettings?.(wanted, run.cluster.ids.length) ?? null
  if (why !== null) throw new Refusal(why)
}

async function executeLet(scope: CommandScope, command: Extract<AssertionCommand, { name: 'let' }>): Promise<CommandOutcome> {
  const { session } = scope
  if (command.value.kind === 'set') {
    const { ids } = await resolveNodes(scope, command.value.set)
    session.variables.set(command.variable, ids)
    return ok(`$${command.variable} is ${ids.join(' ')}`)
  }
  const [observation, ...more] = await (await createFactReader(scope, command.value.fact))()
  if (observation === undefined || more.length > 0) throw new Refusal('"let" stores exactly one value, so ask about exactly one node')
  if (observation.silent !== undefined) throw new Refusal(`${observation.of} cannot be determined: ${observation.silent}`)
  session.variables.set(command.variable, observation.ids ?? observation.value)
  return ok(`$${command.variable} is ${observation.value ?? 'none'}`)
}
