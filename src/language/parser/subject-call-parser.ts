/** Parses a call of a mode's subject, such as `copies(log)`, in an expectation or a node set. */
import type { SubjectSpec } from '../../protocol/mode.ts'
import type { SubjectCall } from '../command-ast.ts'
import type { ExpressionLexer } from './expression-lexer.ts'
import { rejectDefinitely } from './parse-errors.ts'
import { normalizeKey } from './unicode-normalizer.ts'

function argumentNamesOf({ args }: SubjectSpec): readonly string[] {
  return args === 'node' ? ['S'] : args === 'key' ? ['K'] : args
}

/** Returns the subject as help shows it: `copies(FILE)`. */
export function subjectUsage(subject: SubjectSpec): string {
  return subject.args.length === 0 ? subject.name : `${subject.name}(${argumentNamesOf(subject).join(',')})`
}

/** Parses the key or the texts after the subject's name, which is at `column`. */
export function parseSubjectCall(subject: SubjectSpec, column: number, expression: ExpressionLexer): SubjectCall {
  if (subject.readsStatuses) return { name: subject.name, args: [] }
  if (subject.args === 'key') return { name: subject.name, args: [bracketKey(subject.name, expression)] }
  const usage = `write it as ${subjectUsage(subject)}`
  const args: SubjectCall['args'][number][] = []
  if (expression.take('(') && !expression.take(')')) {
    do {
      const token = expression.next()
      if (token.kind !== 'word' && token.kind !== 'quoted') rejectDefinitely(`an argument is missing here; ${usage}`, token.column)
      args.push(token.kind === 'word' && token.text.startsWith('$') ? { variable: token.text.slice(1) } : normalizeKey(token.text))
    } while (expression.take(','))
    expression.need(')', usage)
  }
  const required = argumentNamesOf(subject).filter((name) => !name.endsWith('?')).length
  if (args.length < required || args.length > subject.args.length)
    rejectDefinitely(`${subject.name} has too ${args.length < required ? 'few' : 'many'} arguments; ${usage}`, column)
  return { name: subject.name, args }
}

function bracketKey(name: string, expression: ExpressionLexer): string {
  const key = expression.firstText(`${name}() takes a key, for example ${name}(city)`)
  expression.need(')', `after ${name}(${key}`)
  return normalizeKey(key)
}
