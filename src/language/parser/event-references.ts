/** Parses references to events (`n1:42`, or a variable `$a`), and the functions `order`, `lamport` and `sent` that `expect` can test. */
import { parseEventName } from '../../protocol/logical-timestamps.ts'
import type { Fact } from '../command-ast.ts'
import type { LanguageContext } from '../parse-context.ts'
import type { ExpressionLexer, ExprToken } from './expression-lexer.ts'
import { variableName } from './node-set-parser.ts'
import { reject } from './parse-errors.ts'

/** Validates an event reference and returns it as typed, including a variable's `$`. */
export function parseEventReference({ text, column }: Pick<ExprToken, 'text' | 'column'>, context: LanguageContext): string {
  if (text.startsWith('$')) return `$${variableName(text, column, context)}`
  if (parseEventName(text) === null)
    reject(`"${text}" is not an event name, such as n1:42. The messages view (view 2) shows the names`, column, 'let a = sent(c1)')
  return text
}

export function parseOrder(expression: ExpressionLexer, context: LanguageContext): Fact {
  const [first, second] = expression.pair('order() needs two events, for example order($a, $b)', () =>
    parseEventReference(expression.next(), context),
  )
  return { kind: 'order', first, second }
}

export function parseLamport(expression: ExpressionLexer, context: LanguageContext): Fact {
  const usage = 'lamport() needs an event, for example lamport($a)'
  expression.need('(', usage)
  const event = parseEventReference(expression.next(), context)
  expression.need(')', usage)
  return { kind: 'lamport', event }
}

export function parseSent(expression: ExpressionLexer): Fact {
  const usage = 'sent() needs a client or a server, for example sent(c1)'
  expression.need('(', usage)
  const { text, column } = expression.next()
  if (!/^[a-z]\d{1,4}$/.test(text)) reject(usage, column)
  expression.need(')', usage)
  return { kind: 'sent', from: text }
}
