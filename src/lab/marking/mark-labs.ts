/** Every student's blocks in the teacher's lab, several at once: the engine behind `splitbrain mark`. */
import { realpathSync } from 'node:fs'
import { type Shard, shardOf } from '../../machine/shard.ts'
import { exit, strongestExit } from '../../report/outcome.ts'
import { optionsOf } from '../suites/run-labs.ts'
import { UsageError } from '../usage-error.ts'
import { readKey } from './key.ts'
import { runOnce } from './one-run.ts'
import { type Paper, pilesOf, readPaper } from './paper.ts'
import { inPasses } from './passes.ts'
import { type Marked, Pile } from './pile.ts'
import { roomFor } from './room.ts'
import { RunProcesses } from './run-processes.ts'
import { findSolutions } from './solutions.ts'
import type { MarkRow } from './types.ts'

export interface MarkRequest {
  /** Files, and folders of them. */
  readonly solutions: readonly string[]
  readonly key: string
  /** Seeds from the name of each solution's file on; else from the key's on, the same for all. */
  readonly seedFromName: boolean
  /** Each solution runs under so many seeds; as many as it needs if left out. */
  readonly seeds?: number
  /** Students at once; null: as many as the machine has room for. */
  readonly jobs: number | null
  readonly patience: number
  /** What is going to be written; must be none of the files above. Null: nothing. */
  readonly csv: string | null
  /** `MarkRow.work` of what was marked before: nobody marks it again. */
  readonly marked?: ReadonlySet<string>
  /** Only this part of the solutions. */
  readonly shard?: Shard
  /** Run folders are made below it; the working directory if left out. */
  readonly baseDir?: string
}

export interface StudentMarked {
  readonly student: string
  readonly rows: readonly MarkRow[]
  /** What went wrong by itself, and costs nobody points. */
  readonly incidents: readonly string[]
  /** The command lines that run it again, one a mode. */
  readonly again: readonly string[]
  readonly ms: number
}

export interface MarkResult {
  /** By student, in the order of the solutions. */
  readonly rows: readonly MarkRow[]
  readonly students: number
  /** Students who were left out since they were marked before. */
  readonly before?: number
  /** 0 however low the marks are; 3 where the machine failed, 130 if interrupted. */
  readonly code: number
  readonly ms: number
}

/** Rejects with UsageError before anything starts if the key is no good or a path leads nowhere. `begins`: whose turn it is, of how many. */
export async function markLabs(
  request: MarkRequest,
  report: (event: StudentMarked) => void,
  signal: AbortSignal,
  begins: (student: string, of: number) => void = () => {},
): Promise<MarkResult> {
  const startedMs = performance.now()
  const key = readKey(request.key)
  const solutions = findSolutions(request.solutions, key.source.file)
  if (request.csv !== null) refuseOverwriting(request.csv, [key.source.file, ...solutions.map(({ path }) => path)])
  for (const labRun of key.source.lab.runs) optionsOf({ source: key.source, labRun }, { ...request, seed: '0' })
  const mine = partOf(
    solutions.map((solution) => readPaper(key, solution, request)),
    request.shard,
  )
  const papers = mine.filter(({ work }) => request.marked?.has(work) !== true)
  const marked = new Map<Paper, Marked>()
  const finish = (pile: Pile): void => {
    for (const paper of pile.papers) {
      const one = pile.resultOf(paper)
      marked.set(paper, one)
      report(one)
    }
  }

  const processes = new RunProcesses()
  const run = request.jobs === 1 ? runOnce : processes.runOnce
  const piles = pilesOf(papers).map((alike) => new Pile(key, alike, request, run, signal))
  const begin = (pile: Pile): void => {
    for (const { solution } of pile.papers) begins(solution.student, papers.length)
  }
  try {
    await inPasses(piles, roomFor(request.jobs), { begin, finish })
  } finally {
    await processes.close()
  }
  const results = papers.flatMap((paper) => marked.get(paper) ?? [])
  return {
    rows: results.flatMap(({ rows }) => rows),
    students: papers.length,
    before: mine.length - papers.length,
    code: signal.aborted ? exit.interrupted : strongestExit(results.map(({ code }) => code)),
    ms: performance.now() - startedMs,
  }
}

/** Who handed in the same commands is marked on the same machine: they run once for all, and earn the same. In the order of the solutions. */
export function partOf(papers: readonly Paper[], shard: Shard | undefined): readonly Paper[] {
  const part = new Set(shardOf(pilesOf(papers), shard).flat())
  return papers.filter((paper) => part.has(paper))
}

/** A slip of the hand must not cost a student's work. */
function refuseOverwriting(csv: string, inputs: readonly string[]): void {
  const target = realOf(csv)
  if (target !== null && inputs.some((input) => realOf(input) === target)) throw new UsageError(`--csv would overwrite ${csv}`)
}

function realOf(path: string): string | null {
  try {
    return realpathSync(path)
  } catch {
    return null
  }
}
