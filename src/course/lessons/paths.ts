/** The two paths of directed lessons, which the page and `learn` offer before the weeks of the course. */

export interface LessonPath {
  readonly title: string
  /** Each lesson needs only the first path and those before it, and none has an exercise or needs a shell. */
  readonly lessons: readonly string[]
}

export const FIRST_PATH: LessonPath = {
  title: 'For beginners',
  lessons: [
    'election/first-leader',
    'election/kill-the-leader',
    'failures/how-many-failures',
    'log/life-of-an-entry',
    'election/old-leader-returns',
    'election/two-leaders',
    'dynamo/first-ring',
    'dynamo/one-answer-is-not-enough',
    'dynamo/siblings',
    'dynamo/cart',
  ],
}

export const SECOND_PATH: LessonPath = {
  title: 'The rest of the course',
  lessons: [
    'clocks/a-smaller-number',
    'clients/retries-once',
    'primary/nap-longer-than-the-lease',
    'primary/back-in-time',
    'sharded/how-keys-find-their-group',
    'sharded/table-who-is-asked',
    'sharded/table-range-or-hash',
    'sharded/table-dead-server',
    'jobs/the-slow-one',
    'mapreduce/count',
    'dynamo/cap',
    'dynamo/sloppy-and-hints',
    'dynamo/merkle-trees',
    'dynamo/map-on-every-node',
    'transactions/coordinator-dies',
  ],
}

interface Listed {
  readonly name: string
  readonly week: string
}

export interface ListedPath<Lesson> {
  readonly title: string
  readonly lessons: readonly Lesson[]
}

/** Returns no paths for a teacher's selection, which has a single heading and keeps the teacher's order. */
export function pathsOf<Lesson extends Listed>(all: readonly Lesson[]): readonly ListedPath<Lesson>[] {
  if (all.every(({ week }) => week === all[0]?.week)) return []
  const listed = ({ title, lessons }: LessonPath): ListedPath<Lesson> => ({
    title,
    lessons: lessons.flatMap((name) => all.filter((lesson) => lesson.name === name)),
  })
  return [FIRST_PATH, SECOND_PATH].map(listed).filter(({ lessons }) => lessons.length > 0)
}

/**
 * Returns the other lessons in the order in which they are suggested after this one, or with null at the start. The paths come first,
 * unless `after` is on none. Each list continues behind `after`, and wraps around.
 */
export function suggestedOrder<Lesson extends Listed>(all: readonly Lesson[], after: string | null): readonly Lesson[] {
  const behind = (lessons: readonly Lesson[]): readonly Lesson[] => {
    const at = lessons.findIndex(({ name }) => name === after)
    return [...lessons.slice(at + 1), ...lessons.slice(0, Math.max(0, at))]
  }
  const paths = pathsOf(all).map(({ lessons }) => lessons)
  const own = after === null ? [] : paths.find((lessons) => lessons.some(({ name }) => name === after))
  return own === undefined ? behind(all) : [...new Set([own, ...paths, all].flatMap(behind))]
}
