/** Wraps output lines that end in a shell command, so that the command can still be copied and is never split inside a word. */
import { commandHint } from '../../util/io/command-hint.ts'
import { textWidth, wrapWords } from '../../util/text-width.ts'

/** Matches one shell word, including quotes. A flag and its value count as one word. */
const SHELL_WORD = /(?:--[\w-]+ (?!-))?(?:'[^']*'|\\.|\S)+/g
const CONTINUATION = ' \\'

/** Wraps each overlong line that ends in a shell command: the command moves to its own lines, continued with backslashes if needed. */
export function wrapShellCommands(lines: readonly string[], columns: number): readonly string[] {
  const program = `${commandHint('splitbrain')} `
  return lines.flatMap((line) => {
    const at = ` ${line}`.indexOf(` ${program}`)
    const label = line.slice(0, Math.max(0, at))
    if (at < 0 || textWidth(line) <= columns || !/^$|: $|^ *again +$/.test(label)) return [line]
    const labelText = label.trimEnd()
    const above = labelText === '' ? [] : textWidth(labelText) <= columns ? [labelText] : wrapWords(labelText, columns)
    return [...above, ...wrapCommand(line.slice(at), columns)]
  })
}

function wrapCommand(command: string, columns: number): readonly string[] {
  if (textWidth(command) <= columns) return [command]
  const rows: string[] = []
  let row = ''
  for (const [word] of command.matchAll(SHELL_WORD)) {
    if (row === '') row = word
    else if (textWidth(`${row} ${word}${CONTINUATION}`) <= columns) row += ` ${word}`
    else {
      rows.push(row + CONTINUATION)
      row = `  ${word}`
    }
  }
  return [...rows, row]
}
