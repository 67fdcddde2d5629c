/** Puts what others wrote into a bug report: masked, and in code blocks. */

import { readFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { appIds } from '../../../application/app-spec.ts'
import { credentialsOfRun } from '../../../drivers/run-credentials.ts'
import { loginSecretsOf } from '../../../secrets/credential-search.ts'
import type { Credentials, Variables } from '../../../secrets/credentials.ts'
import { printableOutput } from '../../../secrets/program-output.ts'
import { Secrets } from '../../../secrets/secrets.ts'
import { attempt } from '../../../util/attempt.ts'
import { withoutQuotations } from '../../../util/quotation.ts'
import type { Recording } from '../recording/recording.ts'
import type { Violation } from '../violation.ts'
import type { ReportedLab } from './reported-lab.ts'

export const BUG_REPORT_FILE = 'bug-report.md'

export interface BugReportInput {
  readonly recording: Recording
  readonly lab: ReportedLab
  readonly labText: string
  /** Whether the lab names a file for the description of its application. A report never has that file. */
  readonly hasAppFile?: boolean
  /** The folder of the original run. */
  readonly runFolder: string
  /** The other findings of that run. */
  readonly others: readonly Violation[]
  readonly project: string
  readonly inherited: Variables
}

export type Mask = (text: string) => string

export function credentialsOfReport({ recording, inherited, project }: BugReportInput): Credentials {
  return credentialsOfRun(inherited, { ...recording, baseDir: project })
}

/** The returned function also hides the local paths, which name the user. */
export function maskerOf(input: BugReportInput, folder: string, credentials = credentialsOfReport(input)): Mask {
  const password = attempt(() => readFileSync(join(folder, 'password'), 'utf8').trim()) || null
  const secrets = new Secrets(password, loginSecretsOf(input.recording.settings), credentials.index)
  // The lines of a server's log are not marked as quotations, and so they stay.
  const withoutWords = applicationCopiesOf(input).length > 0 ? withoutQuotations : (text: string): string => text
  return (text) => withoutPaths(withoutWords(printableOutput(text, secrets)), { [folder]: 'RUN', [input.project]: '.' })
}

export function applicationCopiesOf({ recording: { mode, settings } }: Pick<BugReportInput, 'recording'>): readonly string[] {
  return mode.driver === undefined ? [] : appIds(settings)
}

/** Replaces each path with its name, and then the home folder. */
export function withoutPaths(text: string, names: Readonly<Record<string, string>>): string {
  const named = Object.entries({ ...names, [homedir()]: names[homedir()] ?? '~' }).filter(([path]) => path.length > 1)
  return named.reduce((masked, [path, name]) => withoutPath(masked, path, name), text)
}

/** Replaces the path where it is whole: `/app` is no part of `/application`. */
function withoutPath(text: string, path: string, name: string): string {
  const isInName = (at: number): boolean => /\w/.test(text[at] ?? '')
  return text.replaceAll(path, (found, at: number) => (isInName(at - 1) || isInName(at + found.length) ? found : name))
}

/** Masks the lines together, since a secret may have several. */
export function maskedLines(lines: readonly string[], mask: Mask): string[] {
  return lines.length === 0 ? [] : mask(lines.join('\n')).split('\n')
}

export function block(lines: readonly string[], mask: Mask, language = 'text'): string {
  return codeBlock(mask(lines.join('\n')), language)
}

/** The fence is longer than any run of backticks in the text, so the text cannot end its block (CommonMark, section 4.5). */
export function codeBlock(text: string, language = 'text'): string {
  const longest = (text.match(/`+/g) ?? []).reduce((most, { length }) => Math.max(most, length), 2)
  const fence = '`'.repeat(longest + 1)
  return `${fence}${language}\n${text}\n${fence}`
}
