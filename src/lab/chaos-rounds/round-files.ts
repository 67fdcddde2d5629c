/** Keeps the labs of `splitbrain chaos` in `.splitbrain/chaos/`. */
import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { attempt } from '../../util/attempt.ts'
import { messageOf } from '../../util/error-message.ts'
import { writeFileAtomically } from '../../util/io/atomic-write.ts'
import { EnvironmentFailure } from '../../util/io/environment-errors.ts'
import { makeLabDataFolder } from '../../util/io/lab-data-folder.ts'
import type { RoundSpec } from './round.ts'
import { roundLab } from './round-lab.ts'

const MAX_EARLIER_ROUNDS = 1000
const ROUND_FILE = /-\d+-[\da-f]{4}\.md$/

interface LabFile {
  readonly name: string
  readonly text: string
}

/** Writes the lab of each round, and returns their paths. */
export function writeRounds(rounds: readonly RoundSpec[], baseDir: string): string[] {
  return writeLabs(
    rounds.map((round) => labFile(round.mode.name, round.seed, roundLab(round))),
    baseDir,
  )
}

export function writeShortLab({ mode, seed }: RoundSpec, text: string, baseDir: string): string[] {
  return writeLabs([labFile(`${mode.name}-step`, seed, text)], baseDir)
}

/** A name ends in a hash of the text, since a seed can have other settings too. */
function labFile(stem: string, seed: number, text: string): LabFile {
  const hash = createHash('sha256').update(text).digest('hex').slice(0, 4)
  return { name: `${stem.replace(/\W/g, '-')}-${seed}-${hash}.md`, text }
}

function writeLabs(labs: readonly LabFile[], baseDir: string): string[] {
  try {
    const folder = join(makeLabDataFolder(baseDir), 'chaos')
    mkdirSync(folder, { recursive: true })
    // Another process may prune at the same time.
    attempt(() => prune(folder))
    for (const { name, text } of labs) writeFileAtomically(join(folder, name), text)
    return labs.map(({ name }) => join(folder, name))
  } catch (cause) {
    throw new EnvironmentFailure(`cannot write the labs of the rounds: ${messageOf(cause)}; --folder PATH stores them elsewhere`, cause)
  }
}

function prune(folder: string): void {
  const files = readdirSync(folder).flatMap((name) => (ROUND_FILE.test(name) ? join(folder, name) : []))
  const newestFirst = files.map((file) => ({ file, ms: statSync(file).mtimeMs })).sort((a, b) => b.ms - a.ms)
  for (const { file } of newestFirst.slice(MAX_EARLIER_ROUNDS)) rmSync(file)
}
