/** Finds in a run's events the operator's actions and changes of membership, each with its output. */

import type { LabEvent, RecordedAnswer } from '../../../events/event-types.ts'

/** An event of `at`, `after` or `every` is not marked as the operator's, so its command must tell. */
const OF_OPERATOR = /^(?:act|leave|join) /
const ACTION_NAME = /^act \S+ (\S+)/

export interface Action {
  readonly command: string
  /** Its name in the service file. Absent for a command other than `act`. */
  readonly name: string | undefined
  /** The nodes that the command names, in its order. */
  readonly nodes: readonly string[]
  readonly beginNs: number
  readonly endNs: number
  readonly isOk: boolean
  /** The outcome, and what the program printed. */
  readonly output: string
}

/** Returns the actions in the order of their beginning. */
export function actionsIn(events: readonly LabEvent[], ids: readonly string[]): Action[] {
  const answers = new Map(events.flatMap((event) => (event.type === 'answer' ? [[`${event.sinceNs} ${event.command}`, event]] : [])))
  const lastNs = events.at(-1)?.time ?? 0
  const about = (command: string): Pick<Action, 'command' | 'name' | 'nodes'> => ({
    command,
    name: ACTION_NAME.exec(command)?.[1],
    nodes: command.split(/[ =]/).filter((word) => ids.includes(word)),
  })
  const actions = events.flatMap(({ type, time, text = '', command, status, sinceNs = time, isOfOperator }): Action | [] => {
    if (type === 'scheduled' && typeof command === 'string' && OF_OPERATOR.test(command)) {
      const output = text.slice(`${command}: `.length)
      return { ...about(command), beginNs: Number(sinceNs), endNs: time, isOk: status === 'ok', output }
    }
    if (type !== 'command' || isOfOperator !== true) return []
    const answered = answers.get(`${time} ${text}`)
    const answer = (answered?.answer ?? null) as RecordedAnswer | null
    return { ...about(text), beginNs: time, endNs: answered?.time ?? lastNs, isOk: answer?.status === 'ok', output: outputOf(answer) }
  })
  return actions.sort((a, b) => a.beginNs - b.beginNs)
}

function outputOf(answer: RecordedAnswer | null): string {
  if (answer === null) return 'no answer'
  const said = answer.value ?? answer.text
  return said === undefined ? answer.status : `${answer.status}: ${said}`
}

/** Whether a text has this id, key or name on its own: `k3` is no word of `k31`. */
export function hasWord(text: string, word: string | undefined): boolean {
  if (word === undefined || word === '') return false
  const isInWord = (at: number): boolean => /[\w-]/.test(text[at] ?? '')
  for (let at = text.indexOf(word); at !== -1; at = text.indexOf(word, at + 1))
    if (!isInWord(at - 1) && !isInWord(at + word.length)) return true
  return false
}
