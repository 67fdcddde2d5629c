/** `splitbrain new`: creates a starter lab, challenge, protocol or service file, or a copy of an exercise or of the example applications. */

import { isServicePath } from '../../modes/mode-path.ts'
import { writeNewFile } from '../../scaffolding/create-without-overwrite.ts'
import { newApplications, newFailovers } from '../../scaffolding/new-applications.ts'
import { newChallengeLab } from '../../scaffolding/new-challenge-lab.ts'
import { newExercise } from '../../scaffolding/new-exercise.ts'
import { newProtocol } from '../../scaffolding/new-protocol.ts'
import { newService } from '../../scaffolding/new-service.ts'
import { commandHint, shellQuote } from '../../util/io/command-hint.ts'
import { UsageError } from '../../util/usage-error.ts'
import { type CliContext, printLines } from '../context.ts'
import { markSimulated } from '../lazy-modules.ts'

export interface NewFlags {
  readonly challenge?: true
  readonly protocol?: true
  readonly service?: true
  readonly exercise?: string
  readonly applications?: true
  readonly failovers?: true
  readonly autograder?: true
}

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
For random faults, add \`load start\`, \`chaos start faults=auto\` and \`wait 20s\`.
`

export async function newCommand(context: CliContext, file: string, flags: NewFlags): Promise<number> {
  const { protocol, service, exercise, applications, failovers, autograder } = flags
  if (flags.challenge) {
    if (Object.keys(flags).length > 1) throw new UsageError('--challenge cannot be combined with another option')
    printLines(context.stdout, newChallengeLab(file))
    return 0
  }
  if (failovers && (autograder || applications || service || protocol || exercise !== undefined))
    throw new UsageError('--failovers cannot be combined with another option')
  if (autograder) {
    if (applications || service || protocol || exercise !== undefined)
      throw new UsageError('--autograder cannot be combined with --applications, --service, --protocol or --exercise')
    printLines(context.stdout, await (await import('../../scaffolding/new-autograder.ts')).newAutograder(file, markSimulated))
    return 0
  }
  if (applications && (service || protocol || exercise !== undefined))
    throw new UsageError('choose one of --applications, --service, --protocol and --exercise')
  if (protocol && exercise !== undefined) throw new UsageError('choose one of --protocol and --exercise')
  if (service && (protocol || exercise !== undefined)) throw new UsageError('choose one of --service, --protocol and --exercise')
  const write = failovers ? newFailovers : applications ? newApplications : service ? newService : protocol ? newProtocol : newLab
  printLines(context.stdout, exercise !== undefined ? newExercise(exercise, file) : write(file))
  return 0
}

function newLab(file: string): string[] {
  if (/\.m?[jt]s$/.test(file)) throw new UsageError(`for a protocol, type ${commandHint(`splitbrain new --protocol ${shellQuote(file)}`)}`)
  if (isServicePath(file)) throw new UsageError(`for a service, type ${commandHint(`splitbrain new --service ${shellQuote(file)}`)}`)
  if (!file.endsWith('.md')) throw new UsageError(`a lab is a Markdown file; name it ${file}.md`)
  writeNewFile(file, TEMPLATE)
  return [`wrote ${file}; run it with: ${commandHint(`splitbrain run ${shellQuote(file)}`)}`]
}
