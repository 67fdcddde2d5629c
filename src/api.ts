/** The package's entry point: exposes the lab to TypeScript tests. */

import { checkName, checkNoMoreArguments, checkOptionNames, checkText } from './api/argument-checks.ts'
import { createLabClient } from './api/lab-client.ts'
import { LabFailure, labFailureOf } from './api/lab-failure.ts'
import { LabThread } from './api/lab-thread.ts'
import { LabVerdict } from './api/lab-verdict.ts'
import { checkedOpenOptions } from './api/open-options.ts'
import type * as Api from './api-types.ts'
import { exit } from './util/exit-code-table.ts'

export { assertProtocol } from './api/assert-protocol.ts'
export { TransactionFailure } from './api/run-transaction.ts'
export { LabFailure }

const HISTORY_OPTIONS = ['model', 'consistency', 'assume', 'total', 'timeUnit', 'strict'] satisfies (keyof Api.CheckHistoryOptions)[]
const EVENT_NAMES = ['event', 'health', 'fault'] satisfies Parameters<Api.LabHandle['on']>[0][]

export const openLab: typeof Api.openLab = async (options = {}, ...more: unknown[]) => {
  const checked = checkedOpenOptions(options)
  checkNoMoreArguments('openLab', more)
  const thread = LabThread.shared(checked.timing === undefined ? 'real' : 'simulated')
  const verdict = new LabVerdict({ strict: checked.strict ?? true })
  const lab = await thread.open(checked, verdict)
  const close = async (): Promise<void> => {
    await thread.close(lab.id)
    verdict.throwIfFailed()
  }
  const checkArguments = (method: string, text: unknown, extra: readonly unknown[]): void => {
    checkText(method, text)
    checkNoMoreArguments(method, extra)
  }
  return {
    folder: lab.folder,
    warnings: verdict.warnings,
    async do(line, ...extra) {
      checkArguments('do', line, extra)
      return thread.call('command', lab.id, line)
    },
    async expect(expectation, ...extra) {
      checkArguments('expect', expectation, extra)
      const failure = await thread.call('expect', lab.id, expectation)
      if (failure !== null) throw labFailureOf(failure)
    },
    async check(name, ...extra) {
      checkArguments('check', name, extra)
      return thread.call('check', lab.id, name, false)
    },
    async finalCheck(name, ...extra) {
      checkArguments('finalCheck', name, extra)
      return thread.call('check', lab.id, name, true)
    },
    exercised: () => thread.call('exercised', lab.id),
    simulation: () => thread.call('simulation', lab.id),
    client(id, ...extra) {
      checkNoMoreArguments('client', extra)
      return createLabClient(thread, lab, id)
    },
    async env(id = 'c0', ...extra) {
      checkArguments('env', id, extra)
      return (await thread.call('env', lab.id, id)) as Api.LabEnvironment
    },
    on(name, listener) {
      checkName('lab.on has no event', String(name), EVENT_NAMES)
      return thread.subscribe(lab.id, name, listener)
    },
    close,
    [Symbol.asyncDispose]: close,
  }
}

export const checkHistory: typeof Api.checkHistory = async (path, given) => {
  checkOptionNames('checkHistory', given, HISTORY_OPTIONS)
  const { model, strict = true, ...options } = given
  const [{ checkHistoryBytes }, { readHistoryBytes }, { findHistory }, { conclude }] = await Promise.all([
    import('./checkers/history-files/check-file.ts'),
    import('./history/history-loader.ts'),
    import('./report/history-lookup.ts'),
    import('./verdict/conclusion.ts'),
  ])
  const file = findHistory(process.cwd(), path)
  const result = await checkHistoryBytes(readHistoryBytes(file), file, model, undefined, options)
  const { warnings = [] } = result
  if (result.verdict !== 'valid' || conclude({ codes: [], warnings, strict }) === exit.passed) return result
  return { ...result, verdict: 'unknown', why: warnings.map(({ message }) => message).join('; ') }
}
