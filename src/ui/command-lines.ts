/** Lines that end in a shell command to copy, laid out so that the terminal does not break the command inside a word. */
import { textWidth, wrapWords } from '../lab/execute/text-width.ts'
import { toType } from '../to-type.ts'

/** One word of a shell command, with its quotes. A flag stays with its value. */
const SHELL_WORD = /(?:--[\w-]+ (?!-))?(?:'[^']*'|\\.|\S)+/g
const CONTINUED = ' \\'

/** A line that is too wide gives its command lines of its own, continued with backslashes where one is not enough. Other lines stay. */
export function fitCommands(lines: readonly string[], columns: number): readonly string[] {
  const program = `${toType('splitbrain')} `
  return lines.flatMap((line) => {
    const at = ` ${line}`.indexOf(` ${program}`)
    const label = line.slice(0, Math.max(0, at))
    if (at < 0 || textWidth(line) <= columns || !/^$|: $|^ *again +$/.test(label)) return [line]
    const words = label.trimEnd()
    const above = words === '' ? [] : textWidth(words) <= columns ? [words] : wrapWords(words, columns)
    return [...above, ...foldCommand(line.slice(at), columns)]
  })
}

function foldCommand(command: string, columns: number): readonly string[] {
  if (textWidth(command) <= columns) return [command]
  const rows: string[] = []
  let row = ''
  for (const [word] of command.matchAll(SHELL_WORD)) {
    if (row === '') row = word
    else if (textWidth(`${row} ${word}${CONTINUED}`) <= columns) row += ` ${word}`
    else {
      rows.push(row + CONTINUED)
      row = `  ${word}`
    }
  }
  return [...rows, row]
}
