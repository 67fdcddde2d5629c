/** How commands used to answer: a lab that compares those words still passes. */
import { type Match, matchAnswer } from './match.ts'

/** More checks than these at once no mode has; their orders are tried one by one. */
const MOST_CHECKS = 4
const STATUS = /^(?:(?:fail|unknown) check: )?/

/** As `matchAnswer`, and the answer may also read as an older version would have given it. */
export function matchToday(expected: readonly string[], actual: readonly string[]): Match {
  const match = matchAnswer(expected, actual)
  return match.ok || ![actual.map(inOlderWords), ...olderReadings(actual)].some((lines) => matchAnswer(expected, lines).ok)
    ? match
    : { ok: true }
}

const REWORDED: readonly (readonly [today: RegExp, before: string])[] = [
  [/^ok changed the clock of /, 'ok bent the clock of '],
  [/\bnodes stand in for /, 'stand-ins for '],
  [/ lack copies; /, ' lack homes; '],
  [/\b(n\d+) thinks (n\d+) is down$/, '$1 takes $2 to be down'],
  [/^1 hint waits\b/, '1 hint wait'],
  [/: it cannot reach a majority$/, ': no majority answers'],
]

function inOlderWords(line: string): string {
  return REWORDED.reduce((text, [today, before]) => text.replace(today, before), line)
}

/** The checks stood in the order of the mode, whatever they said, and the checker's own reads had another name. */
function olderReadings(lines: readonly string[]): readonly (readonly string[])[] {
  const [first = '', ...more] = lines
  const status = STATUS.exec(first)?.[0] ?? ''
  const sections: string[][] = []
  for (const line of [first.slice(status.length), ...more]) {
    if (/^[\w-]+: (?:valid|invalid|unknown)$/.test(line)) sections.push([line])
    else if (sections.length === 0) return []
    else sections.at(-1)?.push(olderWords(line))
  }
  if (sections.length > MOST_CHECKS) return []
  return orders(sections).map((order) => order.flat().map((line, at) => (at === 0 ? status + line : line)))
}

function olderWords(line: string): string {
  return line.replace(/, and (\d+) last (reads?) by the checker\)$/, ' and $1 closing $2)')
}

function orders<T>(items: readonly T[]): readonly (readonly T[])[] {
  if (items.length < 2) return [items]
  return items.flatMap((item, at) => orders(items.toSpliced(at, 1)).map((rest) => [item, ...rest]))
}
