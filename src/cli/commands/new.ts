/** `splitbrain new FILE`: writes a runnable lab template. */
import { writeFileSync } from 'node:fs'
import { UsageError } from '../../lab/usage-error.ts'
import { commandHint, shellQuote } from '../../util/io/command-hint.ts'
import { EnvironmentFailure } from '../../util/io/errors.ts'
import { type CliContext, printLine } from '../context.ts'

const TEMPLATE = `---
title: My first lab
mode: raft
nodes: 3
---
# My first lab
Three servers agree on one store. One of them may fail.
\`\`\`lab
> put city Oslo
> kill leader
> get city timeout=5s
Oslo
> restart last
> expect healthy within 5s
\`\`\`
`

export function newCommand(context: CliContext, file: string): number {
  if (!file.endsWith('.md')) throw new UsageError(`a lab is a Markdown file; name it ${file}.md`)
  try {
    writeFileSync(file, TEMPLATE, { flag: 'wx' })
  } catch (cause) {
    const exists = cause instanceof Error && 'code' in cause && cause.code === 'EEXIST'
    if (exists) throw new UsageError(`${file} is already there`)
    throw new EnvironmentFailure(`${file} cannot be written: ${errorCodeOf(cause)}`, cause)
  }
  printLine(context.stdout, `wrote ${file}; run it with: ${commandHint(`splitbrain run ${shellQuote(file)}`)}`)
  return 0
}

function errorCodeOf(cause: unknown): string {
  return cause instanceof Error && 'code' in cause ? String(cause.code) : String(cause)
}
