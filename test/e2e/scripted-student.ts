/** A scripted student who sees only the terminal screen, answers each question wrongly at first, and does every task. */
import type { LabPart, Prediction } from '../../src/language/lab-file/lab-file-types.ts'
import type { Session } from './pseudo-terminal.ts'

/** How long the lesson may stay unchanged before it counts as stuck. Allows for a busy machine being several times slower. */
const SILENT_MS = 240_000
const LOOK_MS = 60
const ANSWERED_MS = 15_000
/** The pause between the commands of a todo block, which gives the lab time to answer each. */
const COMMAND_MS = 2_000
/** The height of the lesson pane when it is above the lab, on a 24-row screen. */
const ABOVE = 8
/** On screens wider than this many columns, the lesson is to the left of the lab instead of above it. */
const NARROW = 90

/**
 * Plays the lesson to its end. Throws with the screen contents if a step fails or the lesson is stuck. `readMs` is how long the student
 * reads before pressing a key.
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
    // Allow reading time for a question, a task, or the prose above a step.
    if (/your guess|a guess is enough|type the command|^ ?Enter runs/.test(keys)) await pause(readMs)
    if (/your guess|a guess is enough/.test(keys)) await press(session, wrongOf(rows, questions))
    // The question is being repeated with shuffled choices. Try the digits in turn, like a student who does not read.
    else if (/Enter skips it/.test(keys)) await press(session, String((tries++ % 4) + 1))
    else if (/type the command/.test(keys)) {
      // Alternate between typing the task's command and letting the lesson run it.
      const command = tasks[task]?.command.text
      await press(session, task % 2 === 0 && command !== undefined ? `${command}\r` : '\r')
      task += 1
    } else if (/Enter when you are done/.test(keys)) {
      for (const { command } of todos[todo++] ?? []) {
        session.type(`${command.text}\r`)
        await pause(COMMAND_MS)
      }
      await press(session, '\r')
    } else if (/^ ?(?:Enter (?:shows more|runs|checks the run|undoes your changes)|type it, or press Enter)/.test(keys))
      await press(session, '\r')
    await pause(LOOK_MS)
  }
}

/** Types `keys` and waits for the lesson to react. A key sent earlier would answer a prompt that has not been seen yet. */
async function press(session: Session, keys: string): Promise<void> {
  const before = lessonOn(session.screen())
  session.type(keys)
  const endMs = performance.now() + ANSWERED_MS
  while (lessonOn(session.screen()) === before && performance.now() < endMs) await pause(LOOK_MS)
  await pause(LOOK_MS)
}

/** Returns the lesson's pane (left of or above the lab) and the row of key hints. The lab's pane is left out, as it keeps changing. */
function lessonOn(rows: readonly string[]): string {
  const beside = rows.some((row) => row.length > NARROW)
  const own = beside ? rows.map((row) => row.split('│')[0]) : rows.slice(0, ABOVE)
  return [...own, rows.at(-1)].join('\n')
}

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))
const letters = (text: string): string => text.replaceAll(/[^\p{L}\p{N}]/gu, '')

/** Returns the digit of a wrong choice for the last question on screen. A tall screen may show an answered one above it. */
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
  // Prefer an exact match, since a short choice may be a prefix of another. Fall back to a prefix, since a long choice wraps.
  const choiceOf = (text: string): { readonly right: boolean } | undefined =>
    choices.find((one) => one.text === text) ?? choices.find((one) => one.text.startsWith(text))
  return shown.find(({ text }) => text !== '' && choiceOf(text)?.right === false)?.digit ?? '1'
}
