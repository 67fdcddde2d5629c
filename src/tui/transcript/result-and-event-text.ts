/** Formats command results and events as text, both for the interactive prompt and for commands piped to stdin. */
import type { Answer, LabEvent } from '../../language/answer-types.ts'
import { formatAnswer } from '../../language/answers/answer-format.ts'
import { commandNameOfLine } from '../../language/command-classification.ts'
import { eventLine } from '../../report/formats/reporter-phrases.ts'
import { printable } from '../../util/text-width.ts'

export interface AnswerText {
  /** The command's result, in the form that is compared with the expected output in lab files. */
  readonly lines: readonly string[]
  /** Extra details (node, note and latency), shown dimmed beside the first line and never compared with expected output. */
  readonly aside: string
}

export function answerText(line: string, answer: Answer): AnswerText {
  const aside = [answer.node ?? '', answer.note === undefined ? '' : `(${printable(answer.note)})`, `${Math.round(answer.ms)} ms`]
    .filter((part) => part !== '')
    .join(' ')
  return { lines: formatAnswer(answer, commandNameOfLine(line)).map(printable), aside }
}

/** Formats an event as `# +1.204s n3 became leader, term 5`. Returns null for events without text. */
export function eventText(event: LabEvent): string | null {
  return event.text === undefined ? null : printable(eventLine(event)).replaceAll('\n', ' ')
}

/** Whether the event only repeats a command or its result, which the user has already seen. */
export function isCommandEcho(event: LabEvent): boolean {
  return event.type === 'command' || event.type === 'answer'
}

/** Whether the line ends in `&` outside quotes and comments, and so runs in the background. */
export function isBackgroundCommand(line: string): boolean {
  let quoted = false
  let last = ''
  for (let at = 0; at < line.length; at++) {
    const char = line.charAt(at)
    if (quoted && char === '\\') at++
    else if (char === '"') quoted = !quoted
    else if (!quoted && char === '#' && (at === 0 || /\s/.test(line.charAt(at - 1)))) break
    if (!/\s/.test(char)) last = quoted ? '"' : char
  }
  return last === '&' && !quoted
}
