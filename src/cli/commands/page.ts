/** `splitbrain page [LAB…]`: writes the lab for browsers as one HTML file. */
import { relative, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { checkChallenges, titleWarnings } from '../../browser-lab/pack/challenge-check.ts'
import { type KeptSolutions, MAX_LAB_BYTES, type PackedLabs, packLabs } from '../../browser-lab/pack/packed-labs.ts'
import { pageHtml } from '../../browser-lab/pack/page-html.ts'
import { exit } from '../../util/exit-code-table.ts'
import { isFolder } from '../../util/io/is-folder.ts'
import { guardOutputs } from '../../util/io/output-guard.ts'
import { outputKinds } from '../../util/io/output-kinds.ts'
import { plural } from '../../util/plural.ts'
import { UsageError } from '../../util/usage-error.ts'
import { type CliContext, printLine, printLines, withStopSignal } from '../context.ts'
import { writeOutput } from '../output/output-files.ts'

export interface PageFlags {
  readonly out: string
  readonly solutions?: true
  readonly blank?: true
}

export async function pageCommand(context: CliContext, paths: readonly string[], { out, solutions, blank }: PageFlags): Promise<number> {
  const kept: KeptSolutions = solutions ? 'all' : blank ? 'none' : 'course'
  if (paths.includes('-') || out === '-' || out === '')
    throw new UsageError('page reads and writes only named files. Name a file instead of "-"')
  if (isFolder(out)) throw new UsageError(`--out ${out} is a folder; name a file`)
  guardOutputs([{ option: '--out', path: out, kind: outputKinds.browserLab }])
  const { content, figures, lessons, sources, handouts, leftOut } = await packLabs(paths, (text) => printLine(context.stderr, text), kept)
  if (lessons.length === 0) throw new UsageError(['none of these labs can run in a browser:', ...leftOutLines(leftOut)].join('\n'))
  if (Buffer.byteLength(Object.values(content.files).join('')) > MAX_LAB_BYTES)
    throw new UsageError(`the labs have over ${MAX_LAB_BYTES / 1e6} MB of text together. Put fewer into one page`)
  const isInterrupted = await withStopSignal(context, async (signal) => {
    await checkChallenges(sources, signal)
    return signal.aborted
  })
  if (isInterrupted) return exit.interrupted
  if (handouts.length > 0) printLines(context.stderr, titleWarnings(sources))
  const html = pageHtml(content, [...figures.values()])
  writeOutput(out, html)
  if (leftOut.length > 0) printLine(context.stdout, `left out ${plural(leftOut.length, 'lab')} that cannot run in a browser:`)
  for (const line of leftOutLines(leftOut)) printLine(context.stdout, line)
  printLine(context.stdout, `wrote ${out} (${(Buffer.byteLength(html) / 1e6).toFixed(1)} MB) with ${plural(lessons.length, 'lesson')}`)
  if (paths.length > 0) for (const name of lessons) printLine(context.stdout, `  #lesson=${name}`)
  if (kept === 'course' && handouts.length > 0)
    printLine(context.stdout, `left out the solutions and hidden checks of ${handouts.join(', ')}. To pack them, add --solutions`)
  // The user should see every file that a lab from someone else has put into the page.
  if (figures.size > 0) printLine(context.stdout, `the page contains ${plural(figures.size, 'figure')}:`)
  for (const path of figures.keys()) printLine(context.stdout, `  ${relative('.', path)}`)
  printLine(context.stdout, `open ${pathToFileURL(resolve(out)).href}`)
  return exit.passed
}

/** Names the labs under their reasons. */
function leftOutLines(leftOut: PackedLabs['leftOut']): readonly string[] {
  const reasons = [...new Set(leftOut.map(({ why }) => why))]
  return reasons.flatMap((reason) => [`  ${reason}`, ...leftOut.filter(({ why }) => why === reason).map(({ file }) => `    ${file}`)])
}
