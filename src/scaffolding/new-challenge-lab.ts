/** `splitbrain new --challenge FILE`: writes a working challenge to start from. */

import { commandHint, shellQuote } from '../util/io/command-hint.ts'
import { UsageError } from '../util/usage-error.ts'
import { writeNewFile } from './create-without-overwrite.ts'

const TEMPLATE = `---
title: My first challenge
mode: dynamo
nodes: 3
r: 1
w: 2
versions: lww
seed: 1
---
# My first challenge

Three nodes keep a copy of \`door\`, which is \`open\`. A write waits for two
of them, and a read for one. You control the network.

<!-- The set-up runs before each attempt. Comments like this one are not shown, but stay in the handout. -->

\`\`\`lab
> put door open w=3
\`\`\`

## Break it

<!-- The rules. "best" is the number of moves of your solution. Each "move" is a command that students may use:
NODE is one node, NODES is one or more, {a,b} is a choice, [x] may be left out, and (once) at the end is a limit.
Each "repair" offers values of a setting. For an attack alone, remove those lines and the last two blocks. -->

\`\`\`lab challenge
goal: Lock the door, and then read it as open.
best: 3
move: put door locked via=NODE
move: get door via=NODE
move: partition NODES | NODES
move: heal
hint: A write succeeds even if one node never hears of it.
repair: r=2,3
repair: w=1,3
\`\`\`

<!-- Your solution. The flag "blank" of "page" and "mark" empties both todo blocks. -->

\`\`\`lab todo attack
> partition n3 | n1 n2
> put door locked via=n1
> get door via=n3
open
\`\`\`

<!-- The goal is checked after each move. Students see the comment above each "expect". -->

\`\`\`lab check attack points=2
> # a read misses a write that had finished
> expect not linearizable
\`\`\`

## Repair it

Change a setting. The system must still serve while one node is down.

<!-- One of the offered repairs that stops your solution. -->

\`\`\`lab todo repair
> reset r=2
\`\`\`

<!-- What a repaired system must still do. Without this test, a system that refuses everything would count as repaired. -->

\`\`\`lab check repair points=1
> link all | all delay=10ms
> kill n3
> # a write while n3 is down
> put door closed via=n1
> # a read while n3 is down
> get door via=n1
closed
\`\`\`
`

/** Returns the lines to print. */
export function newChallengeLab(file: string): string[] {
  if (!file.endsWith('.md')) throw new UsageError(`a challenge is a Markdown file; name it ${file}.md`)
  writeNewFile(file, TEMPLATE)
  const name = shellQuote(file)
  const commands = [`run ${name}`, `play ${name}`, `page ${name}`, `mark submissions/ --key ${name} --csv marks.csv`]
  return [
    `wrote ${file}`,
    "check it, play it, pack it without its solution, and mark your students' links:",
    ...commands.map((command) => `  ${commandHint(`splitbrain ${command}`)}`),
  ]
}
