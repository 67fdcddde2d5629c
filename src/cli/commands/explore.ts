/** The command `splitbrain explore`: loads a user's protocol, and searches it with a progress line. */
import { explore, findUsageProblem, formatCount, programToExplore } from '../../explore/explore.ts'
import type { Search } from '../../explore/search.ts'
import { UsageError } from '../../lab/usage-error.ts'
import { ellipsize } from '../../util/text-width.ts'
import { type CliContext, printLine, requireModule, usesScreenReader, withStopSignal } from '../context.ts'
import type { ExploreFlags } from '../flags/explore-flags.ts'

const ERASE = '\r\x1b[2K'
const REDRAW_MS = 250
/** In a pipe, the time between progress lines begins at this and doubles. */
const FIRST_LINE_MS = 10_000

export async function exploreCommand(context: CliContext, { mode: name, bug, time, memory, ...flags }: ExploreFlags): Promise<number> {
  const mode = await requireModule(context, 'loadMode')(name)
  const program = programToExplore(mode)
  if (program === undefined)
    throw new UsageError(
      `explore needs a protocol file, such as ./mine.ts: the state of ${name} is not plain data that it can compare. Use sim --mode ${name}`,
    )
  const problem = findUsageProblem({ program, bug, flags })
  if (problem !== null) throw new UsageError(problem)
  const { onProgress, erase } = progressOf(context)
  const print = (line: string): void => {
    erase()
    printLine(context.stdout, line)
  }
  return withStopSignal(context, async (signal) => {
    const limits = { deadlineMs: performance.now() + time, memoryBytes: memory, signal, onProgress }
    const { code } = await explore({ program, bug, flags, limits, print })
    return code
  })
}

function progressOf({ stderr, env, errorTerminal }: CliContext): { onProgress(search: Search): void; erase(): void } {
  const terminal = usesScreenReader(env) || (env.CI ?? '') !== '' ? undefined : errorTerminal
  let intervalMs = terminal === undefined ? FIRST_LINE_MS : REDRAW_MS
  let nextMs = performance.now() + intervalMs
  let isDrawn = false
  return {
    onProgress({ table, depth }) {
      if (performance.now() < nextMs) return
      if (terminal === undefined) intervalMs *= 2
      nextMs = performance.now() + intervalMs
      const text = `${formatCount(table.size)} states, depth ${depth}, ${Math.round(process.memoryUsage.rss() / 2 ** 20)} MB`
      isDrawn = terminal !== undefined
      stderr.write(terminal === undefined ? `${text}\n` : `${ERASE}${ellipsize(text, (terminal.columns || 80) - 1)}`)
    },
    erase() {
      if (isDrawn) stderr.write(ERASE)
      isDrawn = false
    },
  }
}
