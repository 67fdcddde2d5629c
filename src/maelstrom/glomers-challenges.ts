/** The 14 steps of the Gossip Glomers challenges (fly.io/dist-sys): the runs that each needs, and the figures that it must reach. */
import type { FigureLimits } from './test-options.ts'

export interface GlomersRun {
  /** The options of `maelstrom test`, separated by spaces. */
  readonly flags: string
  readonly limits?: FigureLimits
}

/** The size of each run of a challenge. */
interface ChallengeSize {
  readonly nodes: number
  readonly timeLimitS: number
  /** Requests a second. */
  readonly rate: number
}

export interface GlomersChallenge extends ChallengeSize {
  readonly title: string
  /** The challenge is passed if every run is valid and within its limits. */
  readonly runs: readonly GlomersRun[]
  /** An earlier step, which this step should beat in messages per operation. The challenge sets no number. */
  readonly improvesOn?: string
}

const PARTITION = '--nemesis partition'
const TOTAL = '--availability total'
const KAFKA = '-w kafka --concurrency 2n'
const UNCOMMITTED = '-w txn-rw-register --concurrency 2n --consistency-models read-uncommitted'
const COMMITTED = '-w txn-rw-register --concurrency 2n --consistency-models read-committed'

function challenge(
  title: string,
  size: Omit<ChallengeSize, 'timeLimitS'> & Partial<ChallengeSize>,
  ...flags: readonly string[]
): GlomersChallenge {
  const { nodes, rate, timeLimitS = 20 } = size
  const runs = flags.map((own) => ({ flags: `${own} --node-count ${nodes} --time-limit ${timeLimitS} --rate ${rate}` }))
  return { title, nodes, timeLimitS, rate, runs }
}

/** The figures are judged without faults. A second run shows that the same node also survives partitions. */
function efficientBroadcast(title: string, limits: FigureLimits): GlomersChallenge {
  const flags = '-w broadcast --latency 100'
  const { runs, ...rest } = challenge(title, { nodes: 25, rate: 100 }, flags, `${flags} ${PARTITION}`)
  return { ...rest, runs: runs.map((run, index) => (index === 0 ? { ...run, limits } : run)) }
}

export const challenges: ReadonlyMap<string, GlomersChallenge> = new Map([
  ['1', challenge('echo', { nodes: 1, rate: 5, timeLimitS: 10 }, '-w echo')],
  ['2', challenge('unique ids', { nodes: 3, rate: 1000, timeLimitS: 30 }, `-w unique-ids ${TOTAL} ${PARTITION}`)],
  ['3a', challenge('broadcast on one node', { nodes: 1, rate: 10 }, '-w broadcast')],
  ['3b', challenge('broadcast on five nodes', { nodes: 5, rate: 10 }, '-w broadcast')],
  ['3c', challenge('broadcast with partitions', { nodes: 5, rate: 10 }, `-w broadcast ${PARTITION}`)],
  ['3d', efficientBroadcast('broadcast with low latency', { messagesPerOperation: 30, medianLatencyMs: 400, maxLatencyMs: 600 })],
  ['3e', efficientBroadcast('broadcast with few messages', { messagesPerOperation: 20, medianLatencyMs: 1000, maxLatencyMs: 2000 })],
  ['4', challenge('grow-only counter', { nodes: 3, rate: 100 }, `-w g-counter ${PARTITION}`)],
  ['5a', challenge('log on one node', { nodes: 1, rate: 1000 }, KAFKA)],
  ['5b', challenge('log on two nodes', { nodes: 2, rate: 1000 }, KAFKA)],
  ['5c', { ...challenge('log with fewer messages', { nodes: 2, rate: 1000 }, KAFKA), improvesOn: '5b' }],
  ['6a', challenge('transactions on one node', { nodes: 1, rate: 1000 }, `${UNCOMMITTED} ${TOTAL}`)],
  ['6b', challenge('read uncommitted', { nodes: 2, rate: 1000 }, UNCOMMITTED, `${UNCOMMITTED} ${TOTAL} ${PARTITION}`)],
  ['6c', challenge('read committed', { nodes: 2, rate: 1000 }, `${COMMITTED} ${TOTAL} ${PARTITION}`)],
])

/** What a run measured. The latencies are null if no message became stable. */
export type Figures = { readonly [Name in keyof FigureLimits]: number | null }

/** Compares the figures with the limits, as in `24.1 messages per operation (under 30); median latency 452 ms (must be under 400)`. */
export function judgeFigures(figures: Figures, limits: FigureLimits): { readonly isMet: boolean; readonly text: string } {
  const judge = (name: keyof FigureLimits, describe: (value: number) => string, missing: string): readonly [boolean, string] => {
    const value = figures[name]
    const isMet = value !== null && value < limits[name]
    return [isMet, `${value === null ? missing : describe(value)} (${isMet ? '' : 'must be '}under ${limits[name]})`]
  }
  const parts = [
    judge('messagesPerOperation', formatMessagesPerOperation, 'messages per operation not measured'),
    judge('medianLatencyMs', (ms) => `median latency ${ms} ms`, 'median latency not measured'),
    judge('maxLatencyMs', (ms) => `maximum latency ${ms} ms`, 'maximum latency not measured'),
  ]
  return { isMet: parts.every(([isMet]) => isMet), text: parts.map(([, text]) => text).join('; ') }
}

/** Rounds down, so that 29.96 does not read as `30.0 (under 30)`. */
export function formatMessagesPerOperation(value: number): string {
  return `${(Math.floor(value * 10 + 1e-9) / 10).toFixed(1)} messages per operation`
}
