/** The README's story: a stale read in Dynamo, and its cure. */
import type { Answer } from '../../../language/answer-types.ts'

export interface StoryStep {
  readonly line: string
  /** The caption while the command runs. */
  readonly before: string
  /** The caption once it has answered. It is true only of the expected answer. */
  readonly after: string
  readonly expects: Pick<Answer, 'status' | 'value'>
  readonly opensProof?: true
}

const OK = { status: 'ok' } as const
const WRITE_FREE = {
  line: 'put seat free w=3',
  before: 'First the seat is free.',
  after: 'All three replicas know that the seat is free.',
  expects: OK,
}
const SPLIT = {
  line: 'partition n1 n2 | n3',
  before: 'Then the network splits.',
  after: 'The network is split. n3 cannot reach n1 and n2.',
  expects: OK,
}
const BOOK = {
  line: 'put seat Ada via=n1',
  before: 'Ada books the seat through n1.',
  after: 'Ada has the seat. n1 and n2 know it, but n3 does not.',
  expects: OK,
}

const STORY: Readonly<Record<'break' | 'cure', readonly StoryStep[]>> = {
  break: [
    {
      line: 'reset mode=dynamo nodes=3 w=2 r=1',
      before: 'Three Dynamo replicas store a seat.',
      after: 'Three Dynamo replicas store a seat. A write waits for two of them (w=2), and a read asks one (r=1).',
      expects: OK,
    },
    WRITE_FREE,
    SPLIT,
    BOOK,
    {
      line: 'get seat via=n3',
      before: 'Now a client asks n3 about the seat.',
      after: 'n3 says that the seat is free.',
      expects: { ...OK, value: 'free' },
    },
    {
      line: 'check linearizable',
      before: 'The checker reads the history.',
      after: 'Ada has booked the seat, but n3 says that it is free. This is a stale read.',
      expects: { status: 'fail' },
      opensProof: true,
    },
  ],
  cure: [
    {
      line: 'reset r=2',
      before: 'The story starts again, with r=2.',
      after: 'Now the cure: with r=2, each read meets a replica that has the write.',
      expects: OK,
    },
    WRITE_FREE,
    SPLIT,
    BOOK,
    {
      line: 'get seat via=n3',
      before: 'A client asks n3. Now n3 needs an answer from a second replica.',
      after: 'n3 reaches no second replica, so it refuses the read.',
      expects: { status: 'fail' },
    },
    { line: 'get seat via=n2', before: 'The client asks n2 instead.', after: 'n2 answers Ada.', expects: { ...OK, value: 'Ada' } },
    {
      line: 'check linearizable',
      before: 'The checker reads the history.',
      after: 'Linearizable: valid. The price is availability: n3 has refused the read.',
      expects: OK,
    },
  ],
}

export const STEPS: readonly StoryStep[] = [...STORY.break, ...STORY.cure]

export function stepAt(index: number): StoryStep {
  return STEPS[index] as StoryStep
}

/** The README's two blocks of commands. */
export const STORY_COMMANDS: readonly string[] = STORY.break.map(({ line }) => line)
export const CURE_COMMANDS: readonly string[] = STORY.cure.map(({ line }) => line)
