/** `splitbrain labs`: lists the bundled labs. */
import { resolve } from 'node:path'
import { bundledLabName, labsFolder } from '../../runner/bundled-labs.ts'
import { commandHint } from '../../util/io/command-hint.ts'
import { type CliContext, printLine } from '../context.ts'
import type { LabInfo } from '../lazy-modules.ts'

export function formatLabList(labs: readonly LabInfo[]): readonly string[] {
  const width = Math.max(0, ...labs.map((lab) => lab.file.length))
  return labs.map((lab) => `${lab.file.padEnd(width)}  ${lab.title}  [${lab.modes.join(', ')}]`)
}

/** Returns the listing of the bundled labs, under the names that `splitbrain run` accepts in any working directory. */
export async function bundledLabLines(context: CliContext): Promise<readonly string[]> {
  const labs = await context.modules.listLabs({ paths: [labsFolder()], stdin: null, tags: [], isListing: true })
  const named = labs.map((lab) => ({ ...lab, file: bundledLabName(resolve(lab.file)) ?? lab.file }))
  return [
    ...formatLabList(named),
    '',
    `run one with: ${commandHint(`splitbrain run ${named[0]?.file ?? 'NAME'}`)}; at the prompt: run ${named[0]?.file ?? 'NAME'}`,
  ]
}

export async function labsCommand(context: CliContext): Promise<number> {
  for (const text of await bundledLabLines(context)) printLine(context.stdout, text)
  return 0
}
