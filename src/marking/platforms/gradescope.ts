/** Gradescope's `results.json`, as its page Autograder Specifications defines it. */
import { packageVersion } from '../../package.ts'
import { type Feedback, NOT_MARKED, type StageFeedback, stageTitle } from './feedback.ts'

export function gradescopeResult({ summary, stages, finished, simulated }: Feedback, seconds: number): object {
  const hidden = stages.filter((stage) => stage.hidden)
  const tests = [
    ...stages.filter((stage) => !stage.hidden).map((stage) => scoredTest(stage, 'visible')),
    // Gradescope withholds the total while a test is still to be published. Even then, students see only the points of a hidden stage.
    ...hidden.map((stage, at) => scoredTest({ ...stage, name: `hidden stage ${at + 1}`, text: '' }, 'after_published')),
    ...hidden.map((stage, at) => test({ ...stage, name: `hidden stage ${at + 1} is ${stage.name}` }, 'hidden')),
  ]
  return {
    // Either the result or each test needs a score.
    ...(finished ? {} : { score: 0 }),
    output: summary,
    output_format: 'text',
    stdout_visibility: 'hidden',
    execution_time: Math.round(seconds),
    extra_data: {
      splitbrain_version: packageVersion(),
      not_marked: !finished || stages.some(({ points }) => points === null),
      ...(simulated && { simulated }),
    },
    tests: finished ? tests : [test({ name: NOT_MARKED, points: 0, of: 1, text: summary, hidden: false }, 'visible')],
  }
}

type Visibility = 'visible' | 'after_published' | 'hidden'

function scoredTest(stage: StageFeedback, visibility: Visibility): object {
  return { ...test(stage, visibility), score: stage.points ?? 0, max_score: stage.of }
}

function test(stage: StageFeedback, visibility: Visibility): object {
  const status = stage.points === stage.of ? 'passed' : 'failed'
  return { name: stageTitle(stage), name_format: 'text', score: 0, status, output: stage.text, output_format: 'text', visibility }
}
