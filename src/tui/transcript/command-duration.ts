/** Extracts the duration from commands that state one: `wait 12s` and `expect leader = n3 for 5s`. */
import { tryParse } from '../../lab/language/parser/parse-errors.ts'
import { commandText, tokenize } from '../../lab/language/parser/tokenizer.ts'
import { parseDuration } from '../../util/units.ts'

/** Returns the duration that a command such as `wait 12s` states, or null if it states none. */
export function declaredDurationMs(line: string): number | null {
  const parsed = tryParse(() => commandText(line, tokenize(line).tokens))
  const time = parsed.ok ? /^(?:wait|expect\s(?!.*\swithin\s).*\sfor)\s+(\S+)$/.exec(parsed.value)?.[1] : undefined
  return time === undefined ? null : parseDuration(time)
}
