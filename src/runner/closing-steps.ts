/** Finds the steps of a lab after which no command can notice that a check has drained a queue or a watch. */
import type { ParsedCommand } from '../language/command-ast.ts'
import type { LabRun } from '../language/lab-file/lab-file-types.ts'

/** Returns the lines of the checks, and of claims such as `healthy`, that directly precede a `reset` or the lab's end. */
export function closingLinesOf({ parts }: LabRun): ReadonlySet<number> {
  const lines = new Set<number>()
  let isClosing = true
  for (const { line, command } of parts.flatMap((part) => (part.kind === 'lab' ? part.steps : [])).toReversed()) {
    if (command.name === 'reset') isClosing = true
    else if (!ignoresDrain(command)) isClosing = false
    else if (isClosing) lines.add(line)
  }
  return lines
}

function ignoresDrain(command: ParsedCommand): boolean {
  return command.name === 'check' || (command.name === 'expect' && command.expectation.claim.kind === 'statement')
}
