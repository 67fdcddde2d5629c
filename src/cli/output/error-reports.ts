/** Formats the result files of a command that has no result. */

import { classroom50Result, releaseBody } from '../../marking/platforms/classroom50.ts'
import { unfinishedFeedback } from '../../marking/platforms/feedback.ts'
import { gradescopeResult } from '../../marking/platforms/gradescope.ts'
import { packageVersion } from '../../package.ts'
import { type JsonResult, RESULT_FORMAT } from '../../report/formats/json.ts'
import { escapeXml } from '../../report/formats/junit.ts'
import { withoutWorkflowCommands } from '../../report/formats/workflow-command-escaping.ts'
import { characterReference } from '../../report/markup-escaping.ts'
import { html } from '../../report/page/html.ts'
import { securityPolicy } from '../../report/page/security-policy.ts'
import { escapeJsonControls } from '../../util/control-characters.ts'
import { type OutputKind, outputKinds } from '../../util/io/output-kinds.ts'
import type { CliContext } from '../context.ts'

export interface CommandError {
  readonly exitCode: number
  readonly message: string
}

/** Students read a platform's result, so it leaves out the message, which may quote the answer key. */
export const NO_MARKS = unfinishedFeedback('the autograder stopped before it had a result.')

/** Returns null for a kind that holds no verdict. */
export function errorReport(kind: OutputKind, error: CommandError, env: CliContext['env']): string | null {
  switch (kind) {
    case outputKinds.json:
      return errorJson(error)
    case outputKinds.junit:
      return errorJunit(error)
    case outputKinds.page:
      return errorPage(error)
    case outputKinds.gradescope:
      return jsonText(gradescopeResult(NO_MARKS, 0))
    case outputKinds.classroom50:
      return jsonText(classroom50Result(NO_MARKS, env))
    case outputKinds.releaseBody:
      return releaseBody(NO_MARKS)
    default:
      return null
  }
}

function jsonText(value: object): string {
  return `${escapeJsonControls(JSON.stringify(value, null, 2))}\n`
}

/** A run without labs. `unwritten` repeats the message, because that field keeps `join` from passing in every release. */
function errorJson({ exitCode, message }: CommandError): string {
  const result: JsonResult = {
    format: RESULT_FORMAT,
    exitCode,
    error: message,
    version: packageVersion(),
    node: process.version,
    platform: `${process.platform} ${process.arch}`,
    startedAt: new Date().toISOString(),
    patience: 1,
    suites: [],
    unwritten: [message],
    ms: 0,
  }
  return jsonText(result)
}

function errorJunit({ message }: CommandError): string {
  const counts = 'tests="1" failures="0" errors="1" skipped="0" time="0"'
  const xml = `<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="splitbrain" ${counts}>
  <testsuite name="splitbrain" ${counts}>
    <testcase name="the command has a result" classname="splitbrain" time="0">
      <error type="no-result" message="${escapeXml(message)}">${escapeXml(message)}</error>
    </testcase>
  </testsuite>
</testsuites>
`
  return withoutWorkflowCommands(xml, characterReference)
}

function errorPage({ message }: CommandError): string {
  return html`<!doctype html>
<html lang="en"><head><meta charset="utf-8"/><meta name="viewport" content="width=device-width, initial-scale=1"/><meta name="color-scheme" content="light dark"/>
<title>no result</title>${securityPolicy()}</head>
<body><h1>No result</h1><pre>${message}</pre></body></html>
`.source
}
