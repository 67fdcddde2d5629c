/** The clients' latest requests, which a lesson's picture lists in the words of a beginner's card. */
import { WAITS } from '../../course/lessons/player/late-answers.ts'
import type { Scene } from '../../events/scene/scene.ts'
import type { Answer } from '../../lab/answer-types.ts'
import { formatAnswer, rephraseForScreen } from '../../lab/language/answers/answer-format.ts'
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

function textOf(answer: Answer | null, line: string): string {
  return answer === null ? WAITS : briefAnswerOf(answer, rephraseForScreen(formatAnswer(answer, commandNameOfLine(line))).join(' '))
}
