/** Lets a test on real servers end without a verdict, as its lab does after a stall of the machine. The summary lists such tests. */
import type { TestContext } from 'vitest'
import type { SuiteResult } from '../src/report/result.ts'
import { reasonsOf } from './harness/reports.mjs'
import { isStalled } from './harness/stalls.mjs'

export function skipIfStalled(suite: SuiteResult | undefined, context: TestContext): void {
  if (suite === undefined || !isStalled(suite)) return
  context.task.meta.stalled = reasonsOf(suite).join('\n')
  context.skip(context.task.meta.stalled)
}
