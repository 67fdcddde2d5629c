/** The earlier layouts of whole answers: their line breaks, and the order of their lines. */

/** The largest number of checks that any mode runs at once. The limit is needed because matching tries every ordering of their verdicts. */
const MAX_CHECKS = 4
/** The width at which Dynamo mode wrapped its answers when it used the earlier terms. */
const LEGACY_LINE_WIDTH = 80
/** The width at which `learn` wrapped its list of themes when it had no commas. */
const LEGACY_THEMES_WIDTH = 76
const THEME_LIST = /^Type "learn 2" .*(?:\n {2}\S.*)*/m
const TIMER_ROW = /^timer {5}.* ends in .* s$/
const STATUS = /^(?:(?:fail|unknown) check: )?/

/**
 * Rewrites each paragraph, and wraps it again, because the earlier terms differ in length. Returns null if `rewrite` changes nothing.
 */
export function rewrapped(lines: readonly string[], rewrite: (text: string) => string): readonly string[] | null {
  const paragraphs = lines.join('\n').split(/\n(?! {2}\S)/)
  const rewritten = paragraphs.map((paragraph) => {
    const text = paragraph.replaceAll('\n  ', ' ')
    const before = rewrite(text)
    return before === text ? null : text.includes('  ') ? [before] : wrapAsBefore(before)
  })
  return rewritten.every((rows) => rows === null) ? null : paragraphs.flatMap((paragraph, at) => rewritten[at] ?? paragraph.split('\n'))
}

/** `status` did not say when a fault ends. */
export function withoutTimers(lines: readonly string[]): readonly string[] {
  const others = lines.filter((line) => !TIMER_ROW.test(line))
  return others.length === lines.length ? lines : others
}

/** In Raft mode, `nodes` had no column `term`. */
export function withoutTermColumn(lines: readonly string[]): readonly string[] {
  const end = /^node +state +role +term {2}(?=first )/.exec(lines[0] ?? '')?.[0].length
  if (end === undefined) return lines
  const width = Math.max(...lines.map((line) => /\S* {2}$/.exec(line.slice(0, end))?.[0].length ?? 0))
  return lines.map((line) => line.slice(0, end - width) + line.slice(end))
}

export function withLegacyThemeList(lines: readonly string[]): readonly string[] {
  const withoutCommas = (list: string): string => list.replaceAll('\n  ', ' ').replace(/(?<=Themes:.*),/g, '')
  return lines
    .join('\n')
    .replace(THEME_LIST, (list) => wrapAsBefore(withoutCommas(list), LEGACY_THEMES_WIDTH).join('\n'))
    .split('\n')
}

function wrapAsBefore(text: string, width = LEGACY_LINE_WIDTH): string[] {
  const lines: string[] = []
  for (const word of text.split(' ')) {
    const last = lines.at(-1)
    if (last !== undefined && last.length + 1 + word.length <= width) lines[lines.length - 1] = `${last} ${word}`
    else lines.push(last === undefined ? word : `  ${word}`)
  }
  return lines
}

const REWORDED: readonly (readonly [today: RegExp, before: string])[] = [
  [/\bfallback nodes for /, 'stand-ins for '],
  [/\bin "status", (?=the key range with)/, 'in the header, '],
  [/ lack copies; /, ' lack homes; '],
  [/\b(n\d+) thinks (n\d+) is down$/, '$1 takes $2 to be down'],
  [/^1 hint waits\b/, '1 hint wait'],
  [/: it cannot reach a majority$/, ': no majority answers'],
]

export function toLegacyLine(line: string): string {
  return REWORDED.reduce((text, [today, before]) => text.replace(today, before), line)
}

/** Returns the outputs that earlier versions of `check` could have printed: verdicts in any order, and "closing reads" for final reads. */
export function legacyCheckOutputs(lines: readonly string[]): readonly (readonly string[])[] {
  const [first = '', ...more] = lines
  const status = STATUS.exec(first)?.[0] ?? ''
  const sections: string[][] = []
  for (const line of [first.slice(status.length), ...more]) {
    if (/^[\w-]+: (?:valid|invalid|unknown)$/.test(line)) sections.push([line])
    else if (sections.length === 0) return []
    else sections.at(-1)?.push(toLegacyCheckLine(line))
  }
  if (sections.length > MAX_CHECKS) return []
  return permutations(sections).map((order) => order.flat().map((line, at) => (at === 0 ? status + line : line)))
}

function toLegacyCheckLine(line: string): string {
  return line.replace(/, and (\d+) last (reads?) by the checker\)$/, ' and $1 closing $2)')
}

function permutations<T>(items: readonly T[]): readonly (readonly T[])[] {
  if (items.length < 2) return [items]
  return items.flatMap((item, at) => permutations(items.toSpliced(at, 1)).map((rest) => [item, ...rest]))
}
