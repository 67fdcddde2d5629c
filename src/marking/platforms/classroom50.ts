/** Classroom 50's `result.json` and release text, as specified on the wiki page Advanced Autograding of foundation50/classroom50. */
import { packageVersion } from '../../package.ts'
import { type Feedback, stageTitle, visibleText } from './feedback.ts'

/** GitHub refuses a release text of more than 125,000 characters. */
const MAX_RELEASE_LENGTH = 100_000

/** Leaves out hidden stages, also from the total, since the student can read the whole file. */
export function classroom50Result({ summary, stages }: Feedback, env: Readonly<Record<string, string | undefined>>): object {
  const visible = stages.filter(({ hidden }) => !hidden)
  return {
    schema: 'classroom50/result/v1',
    classroom: env.CLASSROOM ?? '',
    assignment: env.ASSIGNMENT ?? '',
    assignment_type: env.ASSIGNMENT_TYPE ?? '',
    owner: env.OWNER ?? '',
    submission: env.SUBMISSION_TAG ?? '',
    commit: env.COMMIT_URL ?? '',
    release: env.RELEASE_URL ?? '',
    review: env.REVIEW_URL || (env.COMMIT_URL ?? ''),
    datetime: new Date().toISOString().replace(/\.\d+Z$/, 'Z'),
    score: visible.reduce((sum, { points }) => sum + (points ?? 0), 0),
    'max-score': visible.reduce((sum, { of }) => sum + of, 0),
    tests: visible.map((stage, at) => ({
      'test-name': stageTitle(stage),
      passed: stage.points === stage.of,
      score: stage.points ?? 0,
      'max-score': stage.of,
      output: [at === 0 ? summary : '', stage.text].filter(Boolean).join('\n'),
    })),
  }
}

/** The Markdown of the submission's release. It is one indented code block, which no text inside it can end. */
export function releaseBody(feedback: Feedback): string {
  return `${visibleText(feedback).replace(/^/gm, '    ').slice(0, MAX_RELEASE_LENGTH)}\n    marked by Splitbrain ${packageVersion()}\n`
}
