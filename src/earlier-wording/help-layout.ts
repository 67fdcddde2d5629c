/** Restores the earlier layout of help pages, for lab files that quote them. */

const OPTIONS_HEADING = 'options that you can add to the command'
/** The margin of a line, with its first column if it is a row of a table. */
const LEAD = /^ {2}\S.{0,27}? {2,}|^ */
const CONTINUATION_INDENT = 4
const TERM_PREFIX = '  - '
const ADDED_LINE = /^ {2}(?:in this command, |the values of \S+= are: )/
const OPTION_ROW = /^ {2}([\w-]+=)\S+ {2,}(?=\S)/

const TIME_LIMIT_ROW = /^ {2}for=DURATION +(?:ends th|restarts the nodes|stops (?:chaos|the load)).* after this time$/

const SETTING_HEADING = 'there is also a setting with this name in'

const ADDED_TOPIC = /^ {2}(?:term\(S\) +the current term of the node$|two-leaders {2})/

/** Removes the rows that `help expect` and `help words` gained in version 0.8.0, with their continuation lines. */
export function withoutAddedTopics(rows: readonly string[]): readonly string[] {
  const at = rows.findIndex((row) => ADDED_TOPIC.test(row))
  if (at < 0) return rows
  return rows.toSpliced(at, /^ {3}/.test(rows[at + 1] ?? '') ? 2 : 1)
}

/** Removes the setting from the end of the page of a check. */
export function withoutSettingOfCheck(rows: readonly string[]): readonly string[] {
  const at = rows.findIndex((row) => row.startsWith(SETTING_HEADING))
  return at < 0 ? rows : rows.slice(0, at)
}

/** Removes the option `for=` from the page of a command that did not have it, and the heading if no other option is left. */
export function withoutTimeLimitOption(rows: readonly string[]): readonly string[] {
  const at = rows.findIndex((row) => TIME_LIMIT_ROW.test(row))
  if (at < 0) return rows
  return rows[at - 1] === OPTIONS_HEADING ? rows.toSpliced(at - 1, 2) : rows.toSpliced(at, 1)
}

export function withLegacyHelpLayout(rows: readonly string[]): readonly string[] {
  const lines = withoutAdditions(rows)
  // The list of settings is indented from its first line; the page of a command begins with its usage.
  return lines[0]?.startsWith(' ') ? withShortSettingNotes(lines) : withBareOptions(lines)
}

/** Undoes the wrapping, and removes the heading of the options and the list of terms. */
export function withoutAdditions(rows: readonly string[]): readonly string[] {
  const lines = unwrapHelpLines(rows).filter((line) => line !== OPTIONS_HEADING)
  if (!lines.includes('for example')) return lines
  const rest = lines.filter((line) => !line.startsWith(TERM_PREFIX))
  if (lines[0] !== 'lie S HOW') return rest
  // The page of `lie` had all kinds of lie in one line.
  const kinds = lines.filter((line) => line.startsWith(TERM_PREFIX)).map((line) => line.slice(TERM_PREFIX.length))
  return rest.toSpliced(
    lines.findIndex((line) => line.startsWith(TERM_PREFIX)),
    0,
    `  ${kinds.join('; ')}`,
  )
}

function withShortSettingNotes(lines: readonly string[]): readonly string[] {
  return lines
    .join('\n')
    .replace(/(?:\n +| )\[values: ([^\]\n]*)\]/g, (_, values: string) => ` (${values.replaceAll(', ', ' ')})`)
    .replace(/(?:\n +| )\[can be set while running\]/g, ' · live')
    .split('\n')
}

function withBareOptions(lines: readonly string[]): readonly string[] {
  const width = lines.reduce((widest, line) => Math.max(widest, OPTION_ROW.exec(line)?.[1]?.length ?? 0), 0)
  return lines
    .filter((line) => !ADDED_LINE.test(line))
    .map((line) => line.replace(OPTION_ROW, (_, name: string) => `  ${name.padEnd(width)}  `))
}

function unwrapHelpLines(rows: readonly string[]): readonly string[] {
  const lines: string[] = []
  for (const row of rows) {
    const last = lines.at(-1)
    if (last !== undefined && row.search(/\S/) === (LEAD.exec(last)?.[0].length ?? 0) + CONTINUATION_INDENT)
      lines[lines.length - 1] = `${last} ${row.trimStart()}`
    else lines.push(row)
  }
  return lines
}
