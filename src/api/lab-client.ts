/** Implements `LabClient` of the TypeScript API. Each method builds the command that a user would type, so both share one code path. */
import type * as Api from '../api-types.ts'
import { quoteIfNeeded } from '../language/parser/tokenizer.ts'
import { quote } from '../util/quoted-text.ts'
import { checkOperands, checkOptionValues } from './argument-checks.ts'
import type { LabThread } from './lab-thread.ts'
import { runTransaction, type TransactionClient } from './run-transaction.ts'

type Words = readonly [command: string, ...operands: (string | number | null)[]]

export function createLabClient(thread: LabThread, lab: { readonly id: number }, id: string): Api.LabClient {
  checkOperands('client', [id])
  const lineOf = (command: string, typed: readonly string[], options: object = {}): string => {
    checkOptionValues(command, options)
    return [command, ...typed, `as=${id}`, ...Object.entries(options).flatMap(([name, value]) => formatOption(name, value))].join(' ')
  }
  const quotedLineOf = ([command, ...operands]: Words, options?: object): string => lineOf(command, operands.map(formatOperand), options)
  /** `checked` leaves out the operands for which null has a meaning. */
  const run = async (words: Words, options?: Api.OperationOptions, checked: readonly unknown[] = words.slice(1)): Promise<Api.Answer> => {
    checkOperands(words[0], checked)
    return thread.call('do', lab.id, quotedLineOf(words, options))
  }
  const transactionClient: TransactionClient = {
    async begin(options) {
      const { answer, transaction } = await thread.call('begin', lab.id, id, quotedLineOf(['begin'], options))
      return { answer, run: (words, given) => thread.call('doInTransaction', lab.id, id, transaction, quotedLineOf(words, given)) }
    },
    pause: (maxMs) => thread.call('pause', lab.id, maxMs),
  }
  return {
    id,
    put: (key, value, options) => run(['put', key, value], options),
    get: (key, options) => run(['get', key], options),
    del: (key, options) => run(['del', key], options),
    cas: (key, from, to, options) => run(['cas', key, from, to], options, [key, ...[from, to].filter((value) => value !== null)]),
    add: (key, amount, options) => run(['add', key, amount], options),
    mul: (key, factor, options) => run(['mul', key, factor], options),
    append: (key, text, options) => run(['append', key, text], options),
    transaction: (body, options) => runTransaction(transactionClient, body, options),
    lock: (key, options) => run(['lock', key], options),
    renew: (key, options) => run(['renew', key], options),
    unlock: (key, options) => run(['unlock', key], options),
    push: (queue, text, options) => run(['push', queue, text], options),
    take: (queue, options) => run(['take', queue], options),
    done: (queue, receipt, options) => run(['done', queue, receipt], options),
    async resolve(key, value, options) {
      checkOperands('resolve', value === null ? [key] : [key, value])
      // Quote the value, so that the literal text "union" is not read as the keyword.
      return thread.call('do', lab.id, lineOf('resolve', [formatOperand(key), value === null ? 'union' : quote(String(value))], options))
    },
  }
}

function formatOperand(operand: string | number | null): string {
  return operand === null ? 'none' : quoteIfNeeded(String(operand))
}

/** Formats an API option as command-line words. A boolean option is just its name if true, and omitted if false. */
function formatOption(name: string, value: unknown): readonly string[] {
  if (value === true) return [name]
  return value === false || value === undefined ? [] : [`${name}=${quoteIfNeeded(String(value))}`]
}
