/** `splitbrain new --exercise KEY DIR` for Maelstrom challenges: writes the task, and a first node that passes the echo challenge. */
import { existsSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type KeyChallenge, readGlomersKey, testCommand } from '../marking/nodes/glomers-key.ts'
import { NODE_FILE } from '../marking/nodes/node-commands.ts'
import { packagePath } from '../package.ts'
import { pathKindOf } from '../runner/markdown-files.ts'
import { commandHint, shellQuote } from '../util/io/command-hint.ts'
import { plural } from '../util/plural.ts'
import { UsageError } from '../util/usage-error.ts'
import { writeNewFile } from './create-without-overwrite.ts'

const STARTER = { run: 'python3 node.py' }

/** Returns the lines to print. Nothing is copied from the key's folder, which may hold solutions, and hidden challenges are left out. */
export function newGlomersHandout(keyFile: string, target: string): string[] {
  const shown = readGlomersKey(keyFile).challenges.filter(({ hidden }) => !hidden)
  if (pathKindOf(target) === 'file') throw new UsageError(`${target} is a file. Name a folder for the exercise`)
  const starter = (name: string): [string, string] => [name, readFileSync(packagePath(`exercises/gossip-glomers/${name}`), 'utf8')]
  // A starter's `node.yaml` would override the commands of a key that has its own.
  const hasCommands = shown.some(({ defaults }) => defaults.run !== undefined)
  const files = new Map([['README.md', taskOf(shown)], ...(hasCommands ? [] : [NODE_FILE, 'node.py'].map(starter))])
  const taken = [...files.keys()].map((name) => join(target, name)).find((path) => existsSync(path))
  if (taken !== undefined) throw new UsageError(`${taken} already exists`)
  mkdirSync(target, { recursive: true })
  for (const [name, content] of files) writeNewFile(join(target, name), content)
  const [first] = shown
  const test = first === undefined ? [] : [`test the first challenge in ${shellQuote(target)} with:`, `  ${commandHint(commandOf(first))}`]
  return [`wrote ${[...files.keys()].join(', ')} to ${target}`, ...test]
}

function commandOf(challenge: KeyChallenge): string {
  return testCommand(challenge, challenge.defaults.run === undefined ? STARTER : challenge.defaults)
}

function taskOf(challenges: readonly KeyChallenge[]): string {
  const sections = challenges.map(
    (one) => `## ${one.id}: ${one.title} (${plural(one.points, 'point')})\n\n\`\`\`sh\n${commandOf(one)}\n\`\`\`\n`,
  )
  return `# Maelstrom challenges

Write a node in any language. It reads one JSON message a line from standard input, and writes its own to standard output.
The tasks are at https://fly.io/dist-sys/.

Hand in this folder. The file \`${NODE_FILE}\` says how to build and start your node, if not as in the commands below:

\`\`\`yaml
build: go build -o node .   # leave it out if there is nothing to build
run: ./node
challenges:                 # only if some challenges need other commands
  3: { run: ./node broadcast }
\`\`\`

If Splitbrain is installed in a project, type \`npx --no-install splitbrain\` for \`splitbrain\`.
Run each test in this folder, with your own command after \`--run\`. You get the points if it ends with \`Everything looks good!\`
A shortened test also says that the challenge is \`not judged\`. That costs no points.

${sections.join('\n')}`
}
