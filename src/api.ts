/** The package's entry point: exposes the lab to TypeScript tests. */

import { WarningLog } from './api/api-warnings.ts'
import { checkText } from './api/argument-checks.ts'
import { createLabClient } from './api/lab-client.ts'
import { LabFailure, labFailureOf } from './api/lab-failure.ts'
import { LabThread } from './api/lab-thread.ts'
import { LabVerdict } from './api/lab-verdict.ts'
import { checkedOpenOptions } from './api/open-options.ts'
import type * as Api from './api-types.ts'

export { assertProtocol } from './api/assert-protocol.ts'
export { TransactionFailure } from './api/run-transaction.ts'
export { LabFailure }

const OPEN_OPTIONS = [
  'mode',
  'nodes',
  'resume',
  'seed',
  'simulated',
  'timing',
  'settings',
  'app',
  'patience',
  'realTime',
  'baseDir',
  'attach',
  'signal',
  'strict',
] satisfies (keyof Api.OpenLabOptions)[]
const HISTORY_OPTIONS = ['model', 'consistency', 'assume', 'total', 'strict'] satisfies (keyof Api.CheckHistoryOptions)[]
const EVENT_NAMES = ['event', 'health', 'fault'] satisfies Parameters<Api.LabHandle['on']>[0][]

export const openLab: typeof Api.openLab = async (options = {}, ...more: Api.OpenLabOptions[]) => {
  // `openLab('dynamo', { strict: true })` is a mistake, but its author clearly wants to hear of mistakes.
  const log = new WarningLog({ strict: Boolean(options.strict ?? more[0]?.strict) })
  if (typeof options !== 'object' || Array.isArray(options) || typeof more[0] === 'object')
    log.reportIgnored("openLab takes one object of options, as in openLab({ mode: 'dynamo', nodes: 3 })")
  else log.checkOptions('openLab', options, OPEN_OPTIONS)
  const checked = checkedOpenOptions(options)
  const thread = LabThread.shared(checked.timing === undefined ? 'real' : 'simulated')
  const verdict = new LabVerdict(log)
  const lab = await thread.open(checked, verdict)
  const close = async (): Promise<void> => {
    await thread.close(lab.id)
    verdict.throwIfFailed()
  }
  const checkArguments = (method: string, text: unknown, extra: readonly unknown[]): void => {
    checkText(method, text)
    log.checkNoMoreArguments(method, extra)
  }
  return {
    folder: lab.folder,
    warnings: log.warnings,
    async do(line, ...extra) {
      checkArguments('do', line, extra)
      const answer = await thread.call('do', lab.id, line)
      log.checkAnswer(line, answer)
      return answer
    },
    async expect(expectation, ...extra) {
      checkArguments('expect', expectation, extra)
      const failure = await thread.call('expect', lab.id, expectation)
      if (failure !== null) throw labFailureOf(expectation, failure)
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
      log.checkNoMoreArguments('client', extra)
      return createLabClient(thread, lab, id)
    },
    async env(id = 'c0', ...extra) {
      checkArguments('env', id, extra)
      return (await thread.call('env', lab.id, id)) as Api.LabEnvironment
    },
    on(name, listener) {
      log.checkName('lab.on has no event', String(name), EVENT_NAMES)
      return thread.subscribe(lab.id, name, listener)
    },
    close,
    [Symbol.asyncDispose]: close,
  }
}

export const checkHistory: typeof Api.checkHistory = async (path, { model, strict, ...options }) => {
  new WarningLog({ strict: Boolean(strict) }).checkOptions('checkHistory', options, HISTORY_OPTIONS)
  const [{ checkHistoryBytes }, { readHistoryBytes }, { findHistory }] = await Promise.all([
    import('./checkers/history-files/check-file.ts'),
    import('./history/history-loader.ts'),
    import('./report/history-lookup.ts'),
  ])
  const file = findHistory(process.cwd(), path)
  return checkHistoryBytes(readHistoryBytes(file), file, model, undefined, options)
}
