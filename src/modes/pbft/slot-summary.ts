/** Summarises what a replica knows about one sequence number, for the screen and the picture. */
import type { Id } from 'splitbrain/protocol'
import { type Certificate, describeRequest, type Phase, type PrePrepare, type Vote } from './messages.ts'

/** The replicas that voted for the pre-prepare's digest, and those that voted for another. */
export type Tally = { matching: Id[]; other: Id[]; hasQuorum: boolean }
export type SlotSummary = { seq: number; view: number; digest: string; request: string } & Record<Phase, Tally>

interface Log {
  disk: { accepted: Record<number, PrePrepare> } & Record<'prepared' | 'committed', Record<number, Certificate>>
  memory: { votes: Record<number, Record<Phase, Record<Id, Vote>>>; cost: { seq: number }; discardedSlots: SlotSummary[] }
}

const MAX_NULL_SLOTS = 10

/** Keeps the newest request of a user, and the last null requests after it, since a lying primary may have sent one in place of a newer request. */
export function slotsToKeep(log: Log, stableSeq: number): SlotSummary[] {
  const { cost, discardedSlots } = log.memory
  const added = Object.values(log.disk.accepted)
    .filter(({ seq, request }) => seq <= stableSeq && (seq === cost.seq || (seq > cost.seq && request === null)))
    .flatMap(({ seq }) => summariseSlot(log, seq) ?? [])
  const slots = [...discardedSlots, ...added]
  return [...slots.filter(({ seq }) => seq === cost.seq), ...slots.filter(({ seq }) => seq > cost.seq).slice(-MAX_NULL_SLOTS)]
}

export function summariseSlot({ disk, memory }: Log, seq: number): SlotSummary | null {
  const prePrepare = disk.committed[seq]?.prePrepare ?? disk.accepted[seq] ?? disk.prepared[seq]?.prePrepare
  if (prePrepare === undefined) return null
  const { view, digest, request } = prePrepare
  const tally = (phase: Phase, certificate: Certificate | undefined): Tally => {
    const votes = [...Object.values(memory.votes[seq]?.[phase] ?? {}), ...(certificate?.votes ?? [])]
    const signers = (isFor: boolean): Id[] => [
      ...new Set(votes.filter((vote) => vote.view === view && isFor === (vote.digest === digest)).map(({ signer }) => signer)),
    ]
    return { matching: signers(true), other: signers(false), hasQuorum: certificate !== undefined }
  }
  return {
    seq,
    view,
    digest,
    request: describeRequest(request),
    prepare: tally('prepare', disk.prepared[seq]),
    commit: tally('commit', disk.committed[seq]),
  }
}
