/** The part of `--watch` in the process of one run. It reports the files that the command reads, and narrows it to the affected tests. */

import { readFileSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { PASS_ENV } from '../../protocol/program-environment.ts'
import { exitOfSuite } from '../../report/exit-codes.ts'
import type { RunEvent } from '../../report/result.ts'
import type { SeededTest } from '../../runner/failed-tests.ts'
import { attempt } from '../../util/attempt.ts'
import { exit } from '../../util/exit-code-table.ts'
import { exitWithParent } from '../../util/io/exit-with-parent.ts'
import { noteInputFile, onInputFile } from '../../util/io/input-files.ts'
import type { CliContext } from '../context.ts'
import { WATCHER_PID } from '../flags/watch-flag.ts'
import type { CliModules } from '../lazy-modules.ts'
import { MESSAGE_FD, REQUEST_FD, type RunMessage, type RunRequest } from './messages.ts'
import { affectedTests, dependenciesOf } from './test-dependencies.ts'
import { stampOf } from './watched-files.ts'

/** `sim --stage` generates files on each run. For an installed package, its manifest stands for its many files. */
const IGNORED = /\/\.splitbrain\/|\/node_modules\/(?!.*package\.json$)/

export function connectToWatcher(context: CliContext): CliContext {
  exitWithParent(Number(context.env[WATCHER_PID]))
  // A lab may start this program again, and that process has no watcher.
  delete process.env[WATCHER_PID]
  const request: RunRequest = JSON.parse(readFileSync(REQUEST_FD, 'utf8'))
  context.stdoutClosed.addEventListener('abort', () => send({ type: 'output-closed' }))
  const reported = new Set<string>()
  onInputFile((given) => {
    const path = resolve(given)
    if (!reported.has(path) && !IGNORED.test(path)) send({ type: 'read', path, stamp: stampOf(path) })
    reported.add(path)
  })
  return {
    ...context,
    watcher: { reportBadFlags: () => send({ type: 'bad-flags' }) },
    modules: { ...context.modules, runLabs: withinScope(context.modules.runLabs, request) },
  }
}

function send(message: RunMessage): void {
  // The write fails if the watcher was killed, and then this process is about to end too.
  attempt(() => writeFileSync(MESSAGE_FD, `${JSON.stringify(message)}\n`))
}

function withinScope(runLabs: CliModules['runLabs'], { scope, failures }: RunRequest): CliModules['runLabs'] {
  return async (request, report, signal) => {
    const { loadTests } = await import('../../runner/test-loader.ts')
    const tests = dependenciesOf(await loadTests(request))
    for (const path of tests.flatMap(({ inputs }) => inputs)) noteInputFile(path)
    // What `--shard` and `--bin` mean depends on the whole selection, and `--app` is refused unless some lab can use it.
    const mayLoseApp = (request.appSettings ?? []).some(({ name }) => name !== PASS_ENV) && !tests.every(({ runsApp }) => runsApp)
    const runsAll = scope === 'all' || request.shard !== undefined || request.bin !== undefined || mayLoseApp
    const paths = (runsAll ? tests : affectedTests(tests, scope)).map(({ file }) => file)
    // `--update` rewrites the labs right after the last one has ended, so a change after that event is not the user's.
    const beforeUpdate = new Map<string, string>()
    const onEvent = (event: RunEvent): void => {
      report(event)
      if (request.update && event.type === 'suite-end') for (const path of paths) beforeUpdate.set(path, stampOf(path))
    }
    const onFailures = (remaining: readonly SeededTest[]): void => {
      // A run that is stopped for a restart has not failed with its seed.
      if (!signal.aborted)
        send({ type: 'failures', planned: paths, failures: remaining.map((test) => ({ ...test, file: resolve(test.file) })) })
    }
    const narrowed = paths.length === tests.length ? request : { ...request, paths, tags: [] }
    const run = await runLabs({ ...narrowed, earlierFailures: failures, onFailures }, onEvent, signal)
    for (const [path, before] of beforeUpdate) {
      const stamp = stampOf(path)
      if (stamp !== before) send({ type: 'rewrote', path, stamp })
    }
    const failed = run.suites.filter((suite) => exitOfSuite(suite) !== exit.passed)
    if (!signal.aborted)
      send({ type: 'results', selected: filesOf(tests), planned: paths, ran: filesOf(run.suites), failed: filesOf(failed) })
    return run
  }
}

function filesOf(tests: readonly { readonly file: string }[]): string[] {
  return tests.map(({ file }) => resolve(file))
}
