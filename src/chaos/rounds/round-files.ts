/** Keeps the labs of `splitbrain chaos` in `.splitbrain/chaos/`. */
import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { attempt } from '../../util/attempt.ts'
import { messageOf } from '../../util/error-message.ts'
import { writeFileAtomically } from '../../util/io/atomic-write.ts'
import { EnvironmentFailure } from '../../util/io/environment-errors.ts'
import { makeLabDataFolder } from '../../util/io/lab-data-folder.ts'
import type { RoundSpec } from './round.ts'
import { roundLab } from './round-lab.ts'

const MAX_EARLIER_ROUNDS = 1000
const ROUND_FILE = /-\d+-([\da-f]{4})(?:_\d+)?\.md$/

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
  return { name: `${stem.replace(/\W/g, '-')}-${seed}-${hashOf(text)}.md`, text }
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 4)
}

/** Returns the path. If a file of that name has been edited, it stays, and the lab's name gets a number. */
function writeLab(folder: string, { name, text }: LabFile): string {
  for (let number = 1; ; number++) {
    const file = join(folder, number === 1 ? name : name.replace(/\.md$/, `_${number}.md`))
    if ((attempt(() => readFileSync(file, 'utf8')) ?? text) !== text) continue
    writeFileAtomically(file, text, { isTransient: true })
    return file
  }
}

function writeLabs(labs: readonly LabFile[], baseDir: string): string[] {
  try {
    const folder = join(makeLabDataFolder(baseDir), 'chaos')
    mkdirSync(folder, { recursive: true })
    // Another process may prune at the same time.
    attempt(() => prune(folder))
    return labs.map((lab) => writeLab(folder, lab))
  } catch (cause) {
    throw new EnvironmentFailure(`cannot write the labs of the rounds: ${messageOf(cause)}; --folder PATH stores them elsewhere`, cause)
  }
}

function prune(folder: string): void {
  const files = readdirSync(folder).flatMap((name) => (ROUND_FILE.test(name) ? join(folder, name) : []))
  const newestFirst = files.map((file) => ({ file, ms: statSync(file).mtimeMs })).sort((a, b) => b.ms - a.ms)
  for (const { file } of newestFirst.slice(MAX_EARLIER_ROUNDS)) {
    const isUnedited = ROUND_FILE.exec(file)?.[1] === hashOf(readFileSync(file, 'utf8'))
    if (isUnedited) rmSync(file)
  }
}
