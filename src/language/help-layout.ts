/** Wraps the long lines of help pages. */
import { wrapWords } from '../util/text-width.ts'

export const HELP_WIDTH = 140
export const OPTIONS_HEADING = 'options that you can add to the command'
export const SETTING_HEADING = 'there is also a setting with this name in'
/** The margin of a line, with its first column if it is a row of a table. */
const LEAD = /^ {2}\S.{0,27}? {2,}|^ */
/** Deeper than the margin of 2, so that a continuation cannot be mistaken for a new row. */
const CONTINUATION_INDENT = 4

export function wrapHelpLine(line: string): readonly string[] {
  if (line.length <= HELP_WIDTH) return [line]
  const lead = leadOf(line)
  const indent = ' '.repeat(lead.length + CONTINUATION_INDENT)
  return wrapWords(line.slice(lead.length), HELP_WIDTH - indent.length).map((row, at) => (at === 0 ? lead : indent) + row)
}

function leadOf(line: string): string {
  return LEAD.exec(line)?.[0] ?? ''
}
