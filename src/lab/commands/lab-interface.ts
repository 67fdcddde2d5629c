/** The interface through which commands use a lab. It avoids an import cycle, because `Lab` depends on the commands. */

import type { LineOutcome } from '../../language/answer-types.ts'
import type { ParsedCommand } from '../../language/command-ast.ts'
import type { SessionToSave } from '../../language/lab-file/session-export.ts'
import type { LanguageContext } from '../../language/parse-context.ts'
import type { DashboardEndpoint } from '../attach/dashboard-socket.ts'
import type { CommandAuthor, CommandOrigin } from '../context/command-context.ts'
import type { AlwaysMonitor } from '../expect/always-monitor.ts'
import type { CommandOutcome } from '../run/command-outcome.ts'
import type { LabServices } from '../run/injected-services.ts'
import type { Run } from '../run/run.ts'
import type { RunOptions } from '../run/run-options.ts'
import type { Session } from '../session/session.ts'

/** The part of the `Lab` class that commands use. See `Lab` for the documentation of each member. */
export interface LabPort {
  readonly run: Run
  readonly session: Session
  readonly always: AlwaysMonitor
  readonly services: LabServices
  readonly language: LanguageContext
  readonly dashboard: DashboardEndpoint | null
  readonly handout: ((file: string) => string) | null
  readonly setup: Pick<SessionToSave, 'mode' | 'nodes' | 'seed' | 'settings'>
  perform(command: ParsedCommand, signal: AbortSignal, origin: CommandOrigin): Promise<CommandOutcome>
  typeAs(author: CommandAuthor, line: string): Promise<LineOutcome>
  reset(options: () => RunOptions | Promise<RunOptions>, names: 'kept', line?: number): Promise<void>
}
