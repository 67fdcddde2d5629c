/** `splitbrain top`: a read-only dashboard for a lab that runs in another terminal. */
import { createRequire } from 'node:module'
import { parseLabTarget } from '../../dashboard/connection/lab-discovery.ts'
import type { DashboardExit } from '../../dashboard/main.ts'
import { snapshotText } from '../../dashboard/text-snapshot.ts'
import { socketsFolder } from '../../lab/attach/socket-registry.ts'
import { withoutEscapes } from '../../tui/style/styled-text.ts'
import { TerminalTheme, withTheme } from '../../tui/style/theme.ts'
import { exit } from '../../util/exit-code-table.ts'
import { bundlePath } from '../../util/io/bundle-paths.ts'
import { EnvironmentFailure } from '../../util/io/environment-errors.ts'
import { stateFolder } from '../../util/io/state-folder.ts'
import { UsageError } from '../../util/usage-error.ts'
import { type CliContext, printLine, untilInterrupt, usesScreenReader } from '../context.ts'
import type { TopFlags } from '../flags/screen-flags.ts'
import { flushAfterScreen } from '../output/non-blocking-streams.ts'

type DashboardModule = typeof import('../../dashboard/main.ts')

export async function topCommand(context: CliContext, flags: TopFlags): Promise<number> {
  const { env, terminal, stdout } = context
  const target = parseLabTarget(flags.lab)
  if (target === null) throw new UsageError(`--lab must be the process id of a lab, or the path of a socket; not ${flags.lab}`)
  const theme = new TerminalTheme(withTheme(env, flags.theme), terminal?.output ?? {}, flags.ascii === true ? { ascii: true } : {})
  const options = { target, folder: socketsFolder(stateFolder(env)), wait: flags.wait === true }
  if (flags.once === true || terminal === null || usesScreenReader(env)) {
    return untilInterrupt(context, async () => {
      const picture = await snapshotText({ ...options, style: withoutEscapes(theme.style) })
      if ('missing' in picture) throw new EnvironmentFailure(picture.missing)
      printLine(stdout, picture.text)
      return exit.passed
    })
  }
  const { code, words }: DashboardExit = await loadDashboard().runDashboard({ ...options, ...terminal, theme })
  if (code === exit.environment) throw new EnvironmentFailure(words)
  printLine(stdout, words)
  return flushAfterScreen(context, terminal.output, code)
}

function loadDashboard(): DashboardModule {
  // Force Unicode box drawing: terminals without the alternate character set (ACS) would show plain letters.
  process.env.NCURSES_NO_UTF8_ACS = '1'
  return createRequire(import.meta.url)(bundlePath('top/top.cjs'))
}
