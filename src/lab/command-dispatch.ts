/** Dispatches a parsed command to the function that executes it. */

import type { ParsedCommand } from '../language/command-ast.ts'
import { isDataCommand } from '../language/command-classification.ts'
import { commandHint, shellQuote } from '../util/io/command-hint.ts'
import { executeAct } from './commands/action-command.ts'
import { executeAssertion } from './commands/assertion-commands.ts'
import { executeAwaitLog, executeAwaitTraffic } from './commands/await-step-command.ts'
import { executeData } from './commands/data-commands.ts'
import { executeExec } from './commands/exec-command.ts'
import { executeClock } from './commands/faults/clock-command.ts'
import { executeDisk } from './commands/faults/disk-command.ts'
import { executeLie } from './commands/faults/lie-commands.ts'
import { executeNetwork } from './commands/faults/network-commands.ts'
import { afterRetransmissions, withPacketLossNote } from './commands/faults/packet-loss.ts'
import { executeProcess } from './commands/faults/process-commands.ts'
import { executeRecover } from './commands/faults/recover-command.ts'
import { withTimeLimit } from './commands/faults/timed-faults.ts'
import { executeUndo } from './commands/faults/undo-command.ts'
import { executeInspection } from './commands/inspection-commands.ts'
import { executeKeys } from './commands/keys-command.ts'
import type { LabPort } from './commands/lab-interface.ts'
import { executeMembership } from './commands/membership/membership-commands.ts'
import { executeModeCommand } from './commands/mode-commands.ts'
import { executeTime } from './commands/scheduling-commands.ts'
import { executeSelfContained } from './commands/self-contained-commands.ts'
import { executeHelp, executeLearn, executeReset, executeRunFile, executeSave } from './commands/session-commands.ts'
import { executeStepCommand } from './commands/stopped-time/step-commands.ts'
import { clientOfCommand, withTransactionNote } from './commands/transactions/open-transactions.ts'
import { executeTransaction } from './commands/transactions/transaction-commands.ts'
import type { CommandScope } from './context/command-context.ts'
import { withStallExcuse } from './expect/stall-excuse.ts'
import { executeChaos } from './nemesis/chaos-command.ts'
import { executeLoad } from './nemesis/load-command.ts'
import { type CommandOutcome, ok, refused } from './run/command-outcome.ts'

export async function dispatchCommand(lab: LabPort, scope: CommandScope, command: ParsedCommand): Promise<CommandOutcome> {
  const startNs = scope.run.clock.nowNs()
  const outcome = await withTimeLimit(lab, scope, command, (limited) => execute(lab, limited, command))
  const judged = await withStallExcuse(scope, command, outcome, startNs)
  return withPacketLossNote(scope, command, judged)
}

async function execute(lab: LabPort, scope: CommandScope, command: ParsedCommand): Promise<CommandOutcome> {
  if (isDataCommand(command)) return withTransactionNote(scope.run, clientOfCommand(scope.run, command), await executeData(scope, command))
  switch (command.name) {
    case 'transaction':
      return executeTransaction(scope, command)
    case 'kill':
    case 'restart':
    case 'sleep':
    case 'wake':
    case 'powercut':
    case 'wipe':
      return executeProcess(scope, command)
    case 'join':
    case 'leave':
    case 'remove':
    case 'promote':
    case 'transfer':
      return executeMembership(scope, command).finally(() => scope.run.health.awaitNewStatuses())
    case 'partition':
    case 'isolate':
    case 'cut':
    case 'disconnect':
    case 'heal':
    case 'hold':
    case 'release':
    case 'link':
      return afterRetransmissions(scope, await executeNetwork(scope, command))
    case 'lie':
    case 'honest':
      return executeLie(scope, command)
    case 'clock':
      return executeClock(scope, command)
    case 'disk':
      return executeDisk(scope, command)
    case 'chaos':
      return afterRetransmissions(scope, await executeChaos(scope, command, (line) => lab.typeAs('chaos', line)))
    case 'load':
      return executeLoad(scope, command)
    case 'undo':
      return afterRetransmissions(scope, await executeUndo(scope))
    case 'recover':
      return afterRetransmissions(scope, await executeRecover(scope))
    case 'wait':
    case 'at':
    case 'after':
    case 'every':
    case 'every-stop':
    case 'await':
    case 'speed':
      return executeTime(scope, command, (inner, signal) => lab.perform(inner, signal, scope))
    case 'await-log':
      return executeAwaitLog(scope, command)
    case 'await-traffic':
      return executeAwaitTraffic(scope, command)
    case 'step':
    case 'pending':
    case 'drop':
      return executeStepCommand(scope, command)
    case 'status':
    case 'nodes':
    case 'links':
    case 'log':
    case 'peek':
    case 'ops':
    case 'events':
    case 'metrics':
    case 'settings':
    case 'before':
    case 'offset':
    case 'why':
    case 'check':
    case 'report':
      return executeInspection(scope, command)
    case 'self-contained':
      return executeSelfContained(scope, command)
    case 'keys':
      return executeKeys(scope, command.prefix)
    case 'let':
    case 'expect':
    case 'always':
    case 'mark':
    case 'period':
    case 'set':
      return executeAssertion(scope, command, lab.always)
    case 'reset':
      return executeReset(lab, command, scope.line)
    case 'save':
      return executeSave(lab, scope, command)
    case 'run':
      return executeRunFile(lab, scope, command)
    case 'exec':
      return executeExec(lab, scope, command)
    case 'act':
      return executeAct(scope, command)
    case 'help':
      return executeHelp(lab, command.topic)
    case 'learn':
      return executeLearn(lab, command.theme)
    case 'play':
      // The TUI intercepts `play`, so this case is reached only when no TUI is running.
      return refused(
        `lessons need the full-screen interface. Run this in a shell: ${commandHint(`splitbrain play ${shellQuote(command.lesson)}`)}`,
      )
    case 'quit':
    case 'nothing':
      return ok()
    case 'mode-command':
      return executeModeCommand(scope, command).finally(() => command.kind === 'view' || scope.run.health.awaitNewStatuses())
  }
}
