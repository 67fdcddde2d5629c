/** Syntax and help of `let`, `expect`, `always`, `mark`, `period` and `set`. */

import type { AssertionCommand, CommandBody, SetExpr, SetItem } from '../command-ast.ts'
import { modesOf, otherModeHint } from '../parse-context.ts'
import type { ArgumentCursor } from '../parser/argument-cursor.ts'
import { parseExpectation, parseFactAlone } from '../parser/expectation-parser.ts'
import { ExpressionLexer } from '../parser/expression-lexer.ts'
import { periodName } from '../parser/figure-parser.ts'
import { exampleNodeSet, isSetWord, parseBracketSet } from '../parser/node-set-parser.ts'
import { reject, rejectUnavailable } from '../parser/parse-errors.ts'
import { allSettings, readSetting } from '../setting-parser.ts'
import { type CommandDefinition, type CommandEntry, inGroup, type NestedParser, plainCommand } from './command-definition.ts'

export const assertionCommands: readonly CommandDefinition[] = inGroup('say', [
  {
    name: 'let',
    effect: 'bookkeeping',
    usage: ['let NAME = SET or FACT', 'let NAME = SET except SET'],
    help: 'saves a set of nodes or a current value as $NAME',
    terms: {
      SET: 'a selection of nodes (see "help sets")',
      FACT: 'a subject from the list in "help expect"',
      except: 'leaves out these nodes, also from a choice such as "random"',
    },
    examples: ['let old = leader', 'let c = failed', 'let other = random except n1'],
    args: [{ kind: 'binding' }],
    reads: 'raw',
    parse: parseLet,
  },
  expectationCommand('expect', 'waits until a condition holds, and fails on timeout', [
    'expect healthy',
    'expect failed = 2 within 5s',
    'expect not unhealthy for 2s',
  ]),
  expectationCommand('always', 'fails the lab if the condition stops holding at any later time', [
    'always not unhealthy',
    'always failed <= 2',
  ]),
  plainCommand('mark', { effect: 'bookkeeping' }, 'starts a new measurement: the counters and the health timeline begin again'),
  {
    name: 'period',
    effect: 'bookkeeping',
    usage: ['period NAME', 'period stop'],
    help: 'begins a named period of the comparison table, and ends the one before',
    terms: { NAME: 'a few words; "expect" can name the period, as in served(zone down)', stop: 'ends the period, and begins no other' },
    examples: ['period calm', 'period zone down', 'period stop'],
    args: [{ kind: 'word' }],
    parse: parsePeriod,
  },
  {
    name: 'set',
    effect: 'setting',
    usage: ['set NAME=VALUE'],
    help: 'changes a setting while the cluster runs; "help settings" shows which settings allow this',
    examples: [],
    args: [{ kind: 'setting' }],
    reads: 'free',
    parse: parseSetCommand,
  },
])

function parsePeriod(cursor: ArgumentCursor): CommandBody {
  const { column } = cursor
  const words = [cursor.word('a name')]
  while (!cursor.atEnd) words.push(cursor.word('a name'))
  const name = periodName(words, column)
  return { name: 'period', period: name === 'stop' ? null : name }
}

function expectationCommand(name: 'expect' | 'always', help: string, examples: readonly string[]): CommandEntry {
  return {
    name,
    effect: name === 'expect' ? 'claim' : 'bookkeeping',
    usage: [`${name} [not] SUBJECT [= != < <= > >= VALUE] ${name === 'expect' ? '[within T] [for T]' : '[within T]'}`],
    help,
    terms: {
      SUBJECT: 'what to test; "help expect" lists the subjects',
      ...(name === 'expect' && { 'within T': 'how long to wait for the condition', 'for T': 'how long the condition must keep holding' }),
    },
    examples,
    args: [{ kind: 'expectation' }],
    reads: 'raw',
    parse: (cursor, inner) => ({ name, expectation: parseExpectation(cursor.line.source, inner, name, cursor.context) }),
  }
}

function parseLet(cursor: ArgumentCursor, inner: NestedParser): CommandBody {
  const { source } = cursor.line
  const expression = new ExpressionLexer(source, inner.start, inner.end)
  const name = expression.next()
  if (name.kind !== 'word' || !/^[A-Za-z][A-Za-z0-9_-]*$/.test(name.text)) {
    reject(
      'a name is missing here: use letters, digits, - and _, without $',
      name.column,
      `let NAME = ${exampleNodeSet(cursor.context.mode)}`,
    )
  }
  expression.need('=', `let ${name.text} = …`)
  const value = parseLetValue(cursor, expression, inner)
  expression.finish('the let')
  return { name: 'let', variable: name.text, value }
}

/** Parses the right side of `let`: a node set such as `leader` (also usable in comparisons), or a value such as `last(n1)`. */
function parseLetValue(
  cursor: ArgumentCursor,
  expression: ExpressionLexer,
  inner: NestedParser,
): Extract<AssertionCommand, { name: 'let' }>['value'] {
  const { source } = cursor.line
  const { text, kind, end } = expression.peek()
  if (kind === 'end')
    reject(
      'the value after = is missing: give a set of nodes, or a value that "help expect" lists',
      expression.column,
      `let NAME = ${exampleNodeSet(cursor.context.mode)}`,
    )
  const called =
    /^\s*\(/.test(source.slice(end, inner.end)) && cursor.context.mode.subjects.some(({ name, args }) => name === text && args === 'node')
  const isSet = !called && isSetWord(text, cursor.context)
  if (!isSet) return { kind: 'fact', fact: parseFactAlone(source, expression, cursor.context) }
  const set = parseLetSet(cursor, expression, inner)
  if (expression.peek().kind === 'end') return { kind: 'set', set }
  expression.next()
  return { kind: 'set', set: { ...set, except: parseLetSet(cursor, expression, inner) } }
}

/** Parses a set that ends at `except`, or at the end of the command. */
function parseLetSet({ line: { source }, context }: ArgumentCursor, expression: ExpressionLexer, inner: NestedParser): SetExpr {
  const { column } = expression
  const rules = { context, clients: false, rest: false, after: ['except'] }
  const items: SetItem[] = []
  do items.push(...parseBracketSet(source, expression, rules).items)
  while (expression.peek().kind !== 'end' && expression.peek().text !== 'except')
  const end = expression.peek().kind === 'end' ? inner.end : expression.column - 1
  return { items, text: source.slice(column - 1, end).trim(), column }
}

function parseSetCommand(cursor: ArgumentCursor): CommandBody {
  const { context } = cursor
  const settings = allSettings(context.mode, modesOf(context))
  if (cursor.settings.length === 0) {
    if (!cursor.atEnd && cursor.line.tokens.length > 2) {
      const typed = cursor.line.source.slice(cursor.column - 1, cursor.line.end)
      reject(
        '"set" changes settings, as in set NAME=VALUE. To store a value, use "put"',
        cursor.column,
        typed.length < 40 ? `put ${typed}` : 'put K V',
      )
    }
    reject('missing setting: write set NAME=VALUE. Type "help settings" to list the settings', cursor.column)
  }
  const changes = cursor.settings.map((token) => {
    const isGiven = ({ name }: { readonly name: string }): boolean => name === token.name
    const elsewhere = settings.some(isGiven)
      ? undefined
      : otherModeHint(context, `set ${token.name}`, (mode) => mode.settings.some(isGiven))
    if (elsewhere !== undefined) rejectUnavailable(elsewhere, token.start + 1)
    const change = readSetting(settings, token.name, token.value, token.start + 1, token.valueStart + 1)
    const live = settings.find(({ name }) => name === change.name)?.live
    if (live !== true)
      reject(`the setting "${change.name}" cannot change while the cluster runs`, token.start + 1, `reset ${change.name}=${change.value}`)
    return change
  })
  return { name: 'set', settings: changes }
}
