/** Dispatches a parsed command to the function that executes it. */
import { commandHint, shellQuote } from '../../to-type.ts'
import { type CommandOutcome, ok, refused } from '../answer.ts'
import type { Lab } from '../lab.ts'
import type { ParsedCommand } from '../language/ast.ts'
import { isDataCommand } from '../language/which-command.ts'
import type { CommandScope } from '../scope.ts'
import { executeClock, executeDisk } from './bend.ts'
import { executeClusterCommand } from './cluster-command.ts'
import { executeData } from './data.ts'
import { executeChaos, executeLoad } from './disturb.ts'
import { executeHelp, executeLearn, executeReset, executeRunFile, executeSave } from './lab-words.ts'
import { executeInspection } from './look.ts'
import { executeMembership } from './members.ts'
import { executeModeCommand } from './mode-command.ts'
import { executeNetwork } from './network.ts'
import { executeProcess } from './processes.ts'
import { executeRecover } from './recover.ts'
import { executeAssertion } from './say.ts'
import { executeTime } from './time.ts'

export async function dispatchCommand(lab: Lab, scope: CommandScope, command: ParsedCommand): Promise<CommandOutcome> {
  if (isDataCommand(command)) return executeData(scope, command)
  switch (command.name) {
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
      return executeMembership(scope, command)
    case 'mode-cluster':
      return executeClusterCommand(scope, command)
    case 'partition':
    case 'isolate':
    case 'cut':
    case 'heal':
    case 'hold':
    case 'release':
    case 'link':
      return executeNetwork(scope, command)
    case 'clock':
      return executeClock(scope, command)
    case 'disk':
      return executeDisk(scope, command)
    case 'chaos':
      return executeChaos(scope, command, (line) => lab.typeAs('chaos', line))
    case 'load':
      return executeLoad(scope, command)
    case 'recover':
      return executeRecover(scope)
    case 'wait':
    case 'at':
    case 'after':
    case 'every':
    case 'every-stop':
    case 'await':
      return executeTime(scope, command, (inner, signal) => lab.perform(inner, signal, scope.author))
    case 'status':
    case 'nodes':
    case 'links':
    case 'log':
    case 'stderr':
    case 'peek':
    case 'ops':
    case 'events':
    case 'metrics':
    case 'before':
    case 'offset':
    case 'check':
    case 'report':
      return executeInspection(scope, command)
    case 'let':
    case 'expect':
    case 'always':
    case 'mark':
    case 'set':
      return executeAssertion(scope, command, lab.always)
    case 'reset':
      return executeReset(lab, command)
    case 'save':
      return executeSave(lab, command)
    case 'run':
      return executeRunFile(scope, command)
    case 'help':
      return executeHelp(lab, command.topic)
    case 'learn':
      return executeLearn(command.theme)
    case 'play':
      // The TUI handles `play` itself, so this case is reached only without it.
      return refused(`a lesson needs the full screen; from a shell: ${commandHint(`splitbrain play ${shellQuote(command.lesson)}`)}`)
    case 'quit':
    case 'nothing':
      return ok()
    case 'mode-command':
      return executeModeCommand(scope, command)
  }
}
