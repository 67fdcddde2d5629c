/** The package's entry point: exposes the lab to TypeScript tests. */
import { checkText } from './api/argument-checks.ts'
import { createLabClient } from './api/lab-client.ts'
import { LabThread } from './api/lab-thread.ts'
import type * as Api from './api-types.ts'

export { assertProtocol } from './api/assert-protocol.ts'
export { TransactionFailure } from './api/run-transaction.ts'

export class LabFailure extends Error implements Api.LabFailure {
  // Set the class name explicitly, because minification of the bundle renames the class.
  static override readonly name = 'LabFailure'
  override readonly name: string = 'LabFailure'
  readonly code = 'expectation'
  readonly expected: string
  readonly actual: string
  readonly events: readonly Api.LabEvent[]
  readonly reportPath: string

  constructor(...[expected, actual, events = [], reportPath = '']: ConstructorParameters<typeof Api.LabFailure>) {
    super(`expected ${expected}: ${actual}`)
    this.expected = expected
    this.actual = actual
    this.events = events
    this.reportPath = reportPath
  }
}

export const openLab: typeof Api.openLab = async ({ mode, nodes, resume, seed, settings, app, patience, baseDir, attach, signal } = {}) => {
  const thread = LabThread.shared()
  // Only the known options are passed on, because another property of the caller's object may be impossible to copy to a thread.
  const lab = await thread.open({ mode, nodes, resume, seed, settings, app, patience, baseDir, attach, signal } as Api.OpenLabOptions)
  const close = (): Promise<void> => thread.close(lab.id)
  return {
    folder: lab.folder,
    async do(line) {
      checkText('do', line)
      return thread.call('do', lab.id, line)
    },
    async expect(expectation) {
      checkText('expect', expectation)
      const failure = await thread.call('expect', lab.id, expectation)
      if (failure !== null) throw new LabFailure(expectation, failure.actual, failure.events, failure.folder)
    },
    async check(name) {
      checkText('check', name)
      return thread.call('check', lab.id, name)
    },
    client: (id) => createLabClient(thread, lab, id),
    async env(id = 'c0') {
      checkText('env', id)
      return (await thread.call('env', lab.id, id)) as Api.LabEnvironment
    },
    on: (name, listener) => thread.subscribe(lab.id, name, listener),
    close,
    [Symbol.asyncDispose]: close,
  }
}

export const checkHistory: typeof Api.checkHistory = async (path, { model, ...options }) => {
  const [{ checkHistoryBytes }, { readHistoryBytes }, { findHistory }] = await Promise.all([
    import('./checkers/history-files/check-file.ts'),
    import('./history/history-loader.ts'),
    import('./report/history-lookup.ts'),
  ])
  const file = findHistory(process.cwd(), path)
  return checkHistoryBytes(readHistoryBytes(file), file, model, undefined, options)
}
