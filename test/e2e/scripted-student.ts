/** A student at a real terminal, who sees only the screen: answers each question wrongly at first, and does each task. */
import type { LabPart, Prediction } from '../../src/lab/language/lab-file/lab-file-types.ts'
import type { Session } from './pseudo-terminal.ts'

/** No step of a lesson takes longer without a sign in the lesson; a busy machine has several times as long as a quiet one. */
const SILENT_MS = 240_000
const LOOK_MS = 60
const ANSWERED_MS = 15_000
/** Between the commands of a todo: the lab beside the lesson answers them. */
const COMMAND_MS = 2_000
/** Rows of a lesson above the lab, on a screen of 24. */
const ABOVE = 8
/** Cells; wider screens have the lesson at the left. */
const NARROW = 90

/**
 * Plays until the lesson says that it is finished. Throws with the screen where a step fails, or where nothing happens any more. `readMs`: how long
 * the student reads before each key.
 */
export async function playThrough(session: Session, parts: readonly LabPart[], readMs = 0): Promise<void> {
  const questions = parts.filter((part): part is Prediction => part.kind === 'predict')
  const tasks = parts.flatMap((part) => (part.kind === 'lab' ? part.steps.filter(({ yours }) => yours === true) : []))
  const todos = parts.flatMap((part) => (part.kind === 'lab' && part.role.kind === 'todo' ? [part.steps] : []))
  let [task, todo, tries] = [0, 0, 0]
  let seen = { lesson: '', sinceMs: performance.now() }
  for (;;) {
    const rows = session.screen()
    const text = rows.join('\n')
    const lesson = lessonOn(rows)
    if (lesson !== seen.lesson) seen = { lesson, sinceMs: performance.now() }
    const stuck = performance.now() - seen.sinceMs > SILENT_MS
    const keys = rows.at(-1) ?? ''
    if (/lesson finished/.test(keys)) return
    if (stuck || /r Enter tries again|^left \d/m.test(text)) throw new Error(`${stuck ? 'nothing happens' : 'a step failed'}:\n${text}`)
    // What a student needs time for: a question, a task and the prose above a step.
    if (/your guess|a guess is enough|type the command|^ ?Enter runs/.test(keys)) await pause(readMs)
    if (/your guess|a guess is enough/.test(keys)) await press(session, wrongOf(rows, questions))
    // It has come back with its choices in another order: one after the other, as somebody who did not read.
    else if (/Enter leaves it open/.test(keys)) await press(session, String((tries++ % 4) + 1))
    else if (/type the command/.test(keys)) {
      // One is typed, the next one is left to the lesson.
      const command = tasks[task]?.command.text
      await press(session, task % 2 === 0 && command !== undefined ? `${command}\r` : '\r')
      task += 1
    } else if (/Enter when you are done/.test(keys)) {
      for (const { command } of todos[todo++] ?? []) {
        session.type(`${command.text}\r`)
        await pause(COMMAND_MS)
      }
      await press(session, '\r')
    } else if (/^ ?(?:Enter (?:reads on|runs|checks the run|undoes it)|type it, or Enter)/.test(keys)) await press(session, '\r')
    await pause(LOOK_MS)
  }
}

/** Resolves when the lesson has answered: another key before that would answer something that nobody has seen. */
async function press(session: Session, keys: string): Promise<void> {
  const before = lessonOn(session.screen())
  session.type(keys)
  const endMs = performance.now() + ANSWERED_MS
  while (lessonOn(session.screen()) === before && performance.now() < endMs) await pause(LOOK_MS)
  await pause(LOOK_MS)
}

/** Its part of the screen, at the left of an edge or above the lab, and the row of its keys. The lab beside it changes all the time. */
function lessonOn(rows: readonly string[]): string {
  const beside = rows.some((row) => row.length > NARROW)
  const own = beside ? rows.map((row) => row.split('│')[0]) : rows.slice(0, ABOVE)
  return [...own, rows.at(-1)].join('\n')
}

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))
const letters = (text: string): string => text.replaceAll(/[^\p{L}\p{N}]/gu, '')

/** The digit of a wrong choice of the question that is in sight; a tall screen shows an answered one above it. */
function wrongOf(rows: readonly string[], questions: readonly Prediction[]): string {
  const at = rows.findLastIndex((row) => row.startsWith('? '))
  const begin = letters(rows[at]?.split('│')[0] ?? '')
  const asked = questions.find(({ question }) => at >= 0 && letters(question).startsWith(begin))
  const choices = (asked === undefined ? questions : [asked]).flatMap((one) =>
    one.choices.map(({ text, right }) => ({ text: letters(text), right })),
  )
  const shown = rows.slice(Math.max(0, at)).flatMap((row) => {
    const [, digit, text = ''] = /^ {3}(\d) ([^│]*)/.exec(row) ?? []
    return digit === undefined ? [] : [{ digit, text: letters(text) }]
  })
  // A long choice goes on in the next row, and a short one may be how another begins.
  const choiceOf = (text: string): { readonly right: boolean } | undefined =>
    choices.find((one) => one.text === text) ?? choices.find((one) => one.text.startsWith(text))
  return shown.find(({ text }) => text !== '' && choiceOf(text)?.right === false)?.digit ?? '1'
}
