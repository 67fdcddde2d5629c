/** Words the diagnoses of an application for the reporters. */
import { basename } from 'node:path'
import { hasApp } from '../../application/app-spec.ts'
import { ellipsize } from '../../util/text-width.ts'
import { remarksOf } from '../failover-table.ts'
import { CLIENT_SYMPTOMS, type Diagnosis, type SuiteResult } from '../result.ts'

const MAX_COMMAND_CELLS = 160

export type DiagnosisRow = readonly [label: string, lines: readonly string[]]

export function diagnosisRows({ symptom, seen, request, log, cure }: Diagnosis): readonly DiagnosisRow[] {
  const rows: readonly DiagnosisRow[] = [
    ['seen', [seen]],
    ['request', request === undefined ? [] : [request]],
    ['log', log.length > 0 ? log : ['the application printed nothing in that time']],
    ['cure', [cure]],
    ['options', CLIENT_SYMPTOMS.some((one) => one === symptom) ? [`docs/guides/client-options.md#${symptom}`] : []],
  ]
  return rows.filter(([, lines]) => lines.length > 0)
}

/** Returns the diagnoses of a lab, each after an empty line, and then the remarks. */
export function adviceLines(suite: SuiteResult): readonly string[] {
  const rowLines = ([label, lines]: DiagnosisRow): string[] => lines.map((line, at) => (at === 0 ? label : '').padEnd(10) + line)
  const place = placeOfLogs(suite)
  const logs = place === undefined ? [] : rowLines(['logs', [place]])
  const diagnoses = (suite.diagnoses ?? []).flatMap((diagnosis) => ['', ...diagnosisRows(diagnosis).flatMap(rowLines)])
  return [...logs, ...diagnoses, ...remarksOf(suite)]
}

/** Says where the words of the programs are, if the result has left them out. */
export function placeOfLogs({ omitsLogs, folder }: Pick<SuiteResult, 'omitsLogs' | 'folder'>): string | undefined {
  if (omitsLogs !== true) return undefined
  const place = folder === null ? 'on the terminal' : `in nodes/ and events.jsonl of ${folder}`
  return `the words of other programs are left out here. They are ${place}, and --with-logs adds them`
}

/** Names the application of a lab by its command and its folder; undefined if the lab has none. */
export function applicationName({ settings }: Pick<SuiteResult, 'settings'>): string | undefined {
  if (!hasApp(settings)) return undefined
  const folder = basename(settings['app-dir'] ?? '.')
  return `${ellipsize(settings.app ?? '', MAX_COMMAND_CELLS)}${/^(?:\.*|auto)$/.test(folder) ? '' : ` (in ${folder})`}`
}
