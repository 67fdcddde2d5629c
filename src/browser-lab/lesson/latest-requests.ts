/** The clients' latest requests, which a lesson's picture lists in the words of a beginner's card. */
import { WAITS } from '../../course/lessons/player/late-answers.ts'
import { shortAnswerOf } from '../../course/lessons/player/step-display.ts'
import type { Scene } from '../../events/scene/scene.ts'
import type { Answer } from '../../lab/answer-types.ts'
import { formatAnswer } from '../../lab/language/answers/answer-format.ts'
import { commandNameOfLine } from '../../lab/language/command-classification.ts'
import type { ShownRequest } from '../messages.ts'
import { briefAnswerOf } from './brief-steps.ts'
import { withoutTimeout } from './command-text.ts'

/** Three show two concurrent writes, and the read after them. */
const SHOWN_REQUESTS = 3

export function latestRequests({ commands, operations = [] }: Scene): readonly ShownRequest[] {
  const requests = commands.filter(({ text }) => operations.includes(commandNameOfLine(text))).slice(-SHOWN_REQUESTS)
  return requests.map(({ text, answer }) => ({ text: withoutTimeout(text), answer: textOf(answer as Answer | null, text) }))
}

function textOf(answer: Answer | null, command: string): string {
  if (answer === null) return WAITS
  const lines = shortAnswerOf({ command, answer: formatAnswer(answer, commandNameOfLine(command)) })
  return briefAnswerOf(answer, lines.join(' ') || 'ok')
}
