/** `splitbrain mark --gradescope` and `--classroom50`: marks one student's upload, and writes the platform's result. */
import { dirname, resolve, sep } from 'node:path'
import { hostWarnings } from '../../marking/host-warnings.ts'
import type { MarkRequest } from '../../marking/marking-types.ts'
import { classroom50Result, releaseBody } from '../../marking/platforms/classroom50.ts'
import { type Feedback, feedbackOf, visibleText } from '../../marking/platforms/feedback.ts'
import { gradescopeResult } from '../../marking/platforms/gradescope.ts'
import { GRADESCOPE_MEMORY_MB, TIME_LIMIT_SECONDS } from '../../marking/platforms/platform-limits.ts'
import { pathKindOf } from '../../runner/markdown-files.ts'
import { exit } from '../../util/exit-code-table.ts'
import { displayPath } from '../../util/io/user-script-files.ts'
import { UsageError } from '../../util/usage-error.ts'
import { type CliContext, printLines, withStopSignal } from '../context.ts'
import type { MarkFlags } from '../flags/mark-flags.ts'
import { baseDirOption } from '../flags/shared-flags.ts'
import { releaseBodyBeside } from '../output/command-files.ts'
import { NO_MARKS } from '../output/error-reports.ts'
import { checkWritable, writeOutput } from '../output/output-files.ts'

export async function markForPlatform(context: CliContext, solutions: readonly string[], key: string, flags: MarkFlags): Promise<number> {
  const { gradescope, classroom50, timeLimit = TIME_LIMIT_SECONDS } = flags
  const [upload = ''] = solutions
  const file = gradescope ?? classroom50 ?? ''
  if ([gradescope, classroom50, flags.csv].filter((one) => one !== undefined).length > 1)
    throw new UsageError('choose one of --csv, --gradescope and --classroom50')
  if (solutions.length > 1 || flags.shard !== undefined)
    throw new UsageError('--gradescope and --classroom50 mark one student at a time. Name exactly one folder, and do not use --shard')
  if (!file.endsWith('.json'))
    throw new UsageError(
      `the result file for a grading platform must be a JSON file, such as ${gradescope === undefined ? 'result' : 'results'}.json`,
    )
  checkWritable([file])
  const startedMs = performance.now()
  const write = (feedback: Feedback): void => {
    const seconds = (performance.now() - startedMs) / 1000
    const result = gradescope === undefined ? classroom50Result(feedback, context.env) : gradescopeResult(feedback, seconds)
    writeOutput(file, `${JSON.stringify(result, null, 2)}\n`)
    if (gradescope === undefined) writeOutput(releaseBodyBeside(file), releaseBody(feedback))
  }
  // This result stays if the key is wrong or this process is killed. The error goes to standard error, since it may quote the key.
  write(NO_MARKS)
  for (const warning of hostWarnings()) printLines(context.stderr, [`warning: ${warning}`])

  const memoryMb = flags.memory ?? (gradescope === undefined ? undefined : GRADESCOPE_MEMORY_MB)
  const request: MarkRequest = {
    solutions,
    key,
    csv: null,
    seedFromName: flags.seedFrom === 'name',
    // In a container, Node reports the CPUs of the host.
    jobs: 1,
    patience: flags.patience,
    realTime: flags.realTime,
    passEnv: flags.passEnv,
    ...(flags.simulated === true && { simulated: true }),
    single: { deadlineMs: startedMs + timeLimit * 1000 },
    ...(memoryMb === undefined ? {} : { memoryMb }),
    ...(flags.seeds === undefined ? {} : { seeds: flags.seeds }),
    ...baseDirOption(flags),
  }
  let marked: string | undefined
  let wasStopped = false
  const { rows } = await withStopSignal(context, async (stop) => {
    const deadline = new AbortController()
    const timer = setTimeout(() => deadline.abort(), timeLimit * 1000)
    try {
      return await context.modules.markLabs(request, (one) => (marked = one.file), AbortSignal.any([stop, deadline.signal]))
    } finally {
      clearTimeout(timer)
      wasStopped = stop.aborted
    }
  })
  const feedback = feedbackOf(rows, marked, pathRemover(upload, key))
  write(feedback)
  // GitHub Actions takes a line that starts with `::`, or contains `##[`, for a command.
  printLines(
    context.stdout,
    visibleText(feedback)
      .split('\n')
      .map((line) => `| ${line.replaceAll('##[', '## [')}`.trimEnd()),
  )
  if (wasStopped) return exit.interrupted
  // Classroom 50 records an error instead of a score if the exit code is not 0.
  return classroom50 !== undefined && feedback.stages.some(({ points, hidden }) => points === null && !hidden)
    ? exit.environment
    : exit.passed
}

/** Returns a function that makes the paths in a text relative to the upload or to the key's folder. */
function pathRemover(upload: string, key: string): (text: string) => string {
  const folderOf = (path: string): string => resolve(pathKindOf(path) === 'file' ? dirname(path) : path)
  const folders = [upload, key].filter((path) => pathKindOf(path) === 'file' || pathKindOf(path) === 'folder').map(folderOf)
  const prefixes = folders.flatMap((folder) => [folder, displayPath(folder)]).filter((prefix) => prefix !== '.' && prefix !== sep)
  const itself = displayPath(resolve(upload))
  return (text) => {
    const isUpload = pathKindOf(upload) === 'folder' && (text === itself || text.startsWith(`${itself}: `))
    const named = isUpload ? `your upload${text.slice(itself.length)}` : text
    return prefixes.reduce((rest, prefix) => rest.replaceAll(`${prefix}${sep}`, ''), named)
  }
}
