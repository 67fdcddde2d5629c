/** Parses `predict` blocks, the multiple-choice questions in lessons. */
import { parseCheckboxChoice, parseWrongReason } from '../../../util/markdown/checkbox-choice.ts'
import type { ProblemReporter } from './front-matter.ts'
import type { Fence } from './lab-file-splitter.ts'
import type { Prediction } from './lab-file-types.ts'

/**
 * Parses a `predict` block: a question, two or more choices (at least one correct), an optional `no:` line under each wrong choice, and a
 * `because:` explanation. In an `exercise` the student ticks the choice, so solution and explanation may be missing.
 */
export function readPrediction(fence: Fence, heading: string, report: ProblemReporter, exercise: boolean): Prediction {
  const question: string[] = []
  const choices: { text: string; right: boolean; unclear?: string }[] = []
  const reasons = new Map<number, string[]>()
  let because: string[] | null = null
  for (const [i, raw] of fence.body.entries()) {
    const line = raw.trim()
    const choice = parseCheckboxChoice(line)
    const reason = parseWrongReason(line)
    const reasonLines = reasons.get(choices.length - 1)
    if (because !== null) because.push(line)
    else if (choice !== null) {
      const { text, ticked, unclear } = choice
      choices.push({ text, right: ticked, ...(unclear === undefined ? {} : { unclear }) })
      if (unclear !== undefined) report(fence.bodyLine + i, `write [x] for a tick and [ ] for none, not [${unclear}]`)
    } else if (/^because:/i.test(line)) because = [line.slice('because:'.length).trim()]
    else if (choices.length === 0) question.push(line)
    else if (reason !== null && reasonLines === undefined) {
      reasons.set(choices.length - 1, [reason])
      if (choices.at(-1)?.right === true) report(fence.bodyLine + i, 'no: says why a choice is wrong, and this one is right')
    } else if (reasonLines !== undefined) reasonLines.push(line)
    else if (line !== '') report(fence.bodyLine + i, 'after the choices comes because: and the explanation')
  }
  const withReasons = choices.map((choice, at) => {
    const why = joinLines(reasons.get(at) ?? [])
    return why === '' ? choice : { ...choice, why }
  })
  const prediction = { question: joinLines(question), choices: withReasons, because: joinLines(because ?? []) }
  if (prediction.question === '') report(fence.line, 'a prediction begins with a question')
  if (choices.length < 2) report(fence.line, 'a prediction needs two choices or more, lines like - [ ] the second')
  if (!exercise && choices.length > 0 && !choices.some(({ right }) => right)) report(fence.line, 'no choice is right: mark it - [x]')
  if (!exercise && prediction.because === '') report(fence.line, 'a prediction ends with because: and the explanation')
  return { kind: 'predict', line: fence.line, heading, ...prediction }
}

function joinLines(lines: readonly string[]): string {
  return lines.join(' ').replace(/\s+/g, ' ').trim()
}
