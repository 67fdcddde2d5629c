/** Syntax and help of `begin`, `commit`, `abort`, `go`, `pay`, `total`, `txn` and `get at=`, in the modes that have transactions. */

import { COMMIT_STOPS, ISOLATION_LEVELS, type ListStep } from '../../models/transactions.ts'
import type { Mode } from '../../protocol/mode.ts'
import type { Json } from '../../util/exact-json.ts'
import type { CommandBody, TransactionCommand } from '../command-ast.ts'
import { type ArgumentCursor, abbreviate } from '../parser/argument-cursor.ts'
import { variableName } from '../parser/node-set-parser.ts'
import { reject } from '../parser/parse-errors.ts'
import type { Token } from '../parser/tokenizer.ts'
import { type CommandDefinition, type CommandEntry, inGroup } from './command-definition.ts'
import type { OptionSpec } from './command-spec.ts'
import { OPTIONS_WITHOUT_VIA, parseDataOptions } from './data-syntax.ts'
import { hasTransactionFeature } from './transaction-support.ts'

const STOP: OptionSpec = {
  name: 'stop',
  kind: 'choice',
  choices: COMMIT_STOPS,
  help: 'pauses two-phase commit at this step until you type "go"',
}
const AT: OptionSpec = {
  name: 'at',
  kind: 'text',
  help: 'reads the value as it was at this timestamp; to use at=$t, first type "let t = timestamp"',
}

export function isolationOption(mode: Mode): OptionSpec {
  const whyNotStrict = mode.data?.transactions?.refused?.strict
  return {
    name: 'isolation',
    kind: 'choice',
    choices: ISOLATION_LEVELS.filter((level) => level !== 'strict' || whyNotStrict === undefined),
    refusedChoices: new Map([
      ['strict', whyNotStrict && `strict does not work here: ${whyNotStrict}`],
      ['repeatable-read', "PostgreSQL's repeatable read is snapshot isolation; type isolation=snapshot"],
    ]),
    help: 'the isolation level; the default comes from the setting "isolation"',
  }
}

/** Adds the transaction commands to a mode's other commands, if the mode has transactions. */
export function withTransactions(commands: CommandDefinition[], mode: Mode): CommandDefinition[] {
  if (mode.data?.transactions === undefined) return commands
  const added = transactionCommands(mode).filter(({ name }) => name === 'txn' || mode.data?.transactions?.hasOnlyTxn !== true)
  const adapted = commands.map((command) => {
    if (command.name === 'get' && hasTransactionFeature(mode, 'at')) return withTimestampOption(command)
    const transfer = command.name === 'pay' ? added.find(({ name }) => name === 'pay') : undefined
    return transfer === undefined ? command : withTransferForm(command, transfer)
  })
  return [...adapted, ...added.filter(({ name }) => !commands.some((command) => command.name === name))]
}

function transactionCommands(mode: Mode): CommandDefinition[] {
  const canHold = hasTransactionFeature(mode, 'stop')
  const withIsolation = [isolationOption(mode), ...OPTIONS_WITHOUT_VIA]
  const go: CommandEntry = {
    name: 'go',
    effect: 'write',
    usage: ['go [as=c1]'],
    help: 'continues a commit that was paused with stop=; if several are paused, choose the client with as=',
    examples: ['go', 'go as=c1'],
    options: OPTIONS_WITHOUT_VIA,
    parse: (cursor) => bodyOf('go', cursor),
  }
  return inGroup('transactions', [
    {
      name: 'begin',
      effect: 'request',
      usage: ['begin [isolation=L] [read-only] [as=c1]'],
      help: "opens a transaction; the client's reads and writes belong to it until commit or abort",
      terms: { 'read-only': 'the transaction may read, but not write' },
      examples: ['begin', 'begin isolation=snapshot as=c1', 'begin read-only as=c2'],
      args: [{ kind: 'word', choices: ['read-only'], optional: true }],
      options: withIsolation,
      parse: (cursor) => bodyOf('begin', cursor, undefined, cursor.takeWord('read-only') ? { 'read-only': 'on' } : {}),
    },
    {
      name: 'commit',
      effect: 'write',
      usage: [canHold ? 'commit [stop=prepared|decided] [as=c1]' : 'commit [as=c1]'],
      help: "ends the client's transaction; all of its writes take effect, or none",
      examples: ['commit', canHold ? 'commit stop=prepared as=c1' : 'commit as=c1'],
      options: canHold ? [STOP, ...OPTIONS_WITHOUT_VIA] : OPTIONS_WITHOUT_VIA,
      parse: (cursor) => bodyOf('commit', cursor),
    },
    {
      name: 'abort',
      effect: 'request',
      usage: ['abort [as=c1]'],
      help: "ends the client's transaction, discards its writes and releases its locks",
      examples: ['abort', 'abort as=c1'],
      options: OPTIONS_WITHOUT_VIA,
      parse: (cursor) => bodyOf('abort', cursor),
    },
    ...(canHold ? [go] : []),
    {
      name: 'pay',
      effect: 'write',
      usage: ['pay A B N'],
      help: 'moves N from key A to key B in one transaction, if A holds that much',
      examples: ['pay alice bob 10'],
      args: [{ kind: 'key' }, { kind: 'key' }, { kind: 'count' }],
      options: withIsolation,
      parse: (cursor) => bodyOf('pay', cursor, parseTransfer(cursor)),
    },
    {
      name: 'total',
      effect: 'read',
      usage: ['total K…'],
      help: 'reads the keys in one transaction, and returns their sum',
      examples: ['total alice bob', 'total alice bob isolation=read-committed'],
      args: [{ kind: 'key', repeats: true }],
      options: withIsolation,
      parse: (cursor) => bodyOf('total', cursor, { keys: parseKeys(cursor) }),
    },
    {
      name: 'txn',
      effect: 'write',
      usage: ['txn [r LIST] [append LIST N] …'],
      help: 'reads and appends to numbered lists in one transaction; list 1 is the key list1',
      examples: ['txn r 1 append 2 7', 'txn append 1 5 r 1 isolation=snapshot'],
      args: [{ kind: 'word', choices: ['r', 'append'] }],
      options: withIsolation,
      parse: (cursor) => bodyOf('txn', cursor, parseSteps(cursor)),
    },
  ])
}

/** The second word of postgres mode's `pay FROM ACCOUNT TO AMOUNT`. It tells which form an incomplete `pay` was meant to have. */
const BANK_ACCOUNTS: readonly string[] = ['checking', 'savings']

/** Lets a mode's own `pay`, which has more arguments, stand beside the transfer `pay A B N`. */
function withTransferForm(own: CommandDefinition, transfer: CommandDefinition): CommandDefinition {
  const has = ({ options }: CommandDefinition, name: string): boolean => options.some((option) => option.name === name)
  return {
    ...own,
    usage: [...own.usage, ...transfer.usage],
    also: `${transfer.usage[0]} ${transfer.help}`,
    examples: [...own.examples, ...transfer.examples],
    options: [...own.options, ...transfer.options.filter(({ name }) => !has(own, name))],
    parse(cursor, inner) {
      const words = inner.tokens.flatMap((token) => (token.kind === 'option' ? [] : [token.text]))
      const endsInAmount = words.length === transfer.args.length && /^[-+\d]/.test(words.at(-1) ?? '')
      const isTransfer = endsInAmount || (words.length <= transfer.args.length && !BANK_ACCOUNTS.includes(words[1] ?? ''))
      const form = isTransfer ? transfer : own
      const foreign = Object.keys(cursor.options()).find((name) => !has(form, name))
      if (foreign !== undefined) reject(`${form.usage[0]} has no option ${foreign}=`, valueColumn(inner.tokens, foreign))
      return form.parse(cursor, inner)
    },
  }
}

function withTimestampOption(get: CommandDefinition): CommandDefinition {
  return {
    ...get,
    options: [...get.options, AT],
    parse(cursor, inner) {
      const body = get.parse(cursor, inner)
      const at = cursor.text('at')
      if (at === undefined || body.name !== 'get') return body
      const column = valueColumn(inner.tokens, 'at')
      if (at.startsWith('$')) variableName(at, column, cursor.context)
      else if (!isTimestamp(at))
        reject(`at= must be a timestamp, or a variable saved with "let t = timestamp", not "${abbreviate(at)}"`, column)
      return { ...body, options: { ...body.options, own: { ...body.options.own, at } } }
    },
  }
}

export function isTimestamp(text: string): boolean {
  return /^\d{1,16}$/.test(text) && Number.isSafeInteger(Number(text))
}

function valueColumn(tokens: readonly Token[], option: string): number {
  const token = tokens.find((given) => given.kind === 'option' && given.name === option)
  return token?.kind === 'option' ? token.valueStart + 1 : 1
}

function bodyOf(word: TransactionCommand['word'], cursor: ArgumentCursor, data?: Json, flags: Record<string, string> = {}): CommandBody {
  const own = { ...flags }
  for (const name of ['isolation', 'stop']) {
    const value = cursor.text(name)
    if (value !== undefined) own[name] = value
  }
  const options = { ...parseDataOptions(cursor), ...(Object.keys(own).length > 0 && { own }) }
  return { name: 'transaction', word, options, ...(data !== undefined && { data }) }
}

function parseTransfer(cursor: ArgumentCursor): Json {
  const from = cursor.key()
  const toColumn = cursor.column
  const to = cursor.key()
  if (to === from) reject(`"pay" needs two different keys, not "${abbreviate(from)}" twice`, toColumn)
  if (cursor.atEnd) reject('the amount is missing. Usage: pay A B N', cursor.column)
  return { from, to, amount: cursor.count(1) }
}

function parseKeys(cursor: ArgumentCursor): string[] {
  const keys = new Set<string>()
  do {
    const { column } = cursor
    const key = cursor.key()
    if (keys.has(key)) reject(`the key "${abbreviate(key)}" is given twice. Name each key once`, column)
    keys.add(key)
  } while (!cursor.atEnd)
  return [...keys]
}

function parseSteps(cursor: ArgumentCursor): Json {
  const steps: ListStep[] = []
  do steps.push(cursor.oneOf(['r', 'append']) === 'r' ? ['r', cursor.count(), null] : ['append', cursor.count(), cursor.count()])
  while (!cursor.atEnd)
  return steps as Json
}
