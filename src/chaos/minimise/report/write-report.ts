/** Writes the bug report of a run into its folder, in place of an earlier one that nobody has edited. */
import { existsSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { credentialsOfRun } from '../../../drivers/run-credentials.ts'
import { folderForReport, recordReport } from '../../../lab/run/recording/kept-reports.ts'
import { baseOfRun } from '../../../lab/run/recording/run-folder.ts'
import type { Variables } from '../../../secrets/credentials.ts'
import { writeFileAtomically } from '../../../util/io/atomic-write.ts'
import { isInside } from '../../../util/io/path-containment.ts'
import { distinctViolations, findingKey } from '../findings.ts'
import { APPLICATION_FILE, applicationFileOf } from '../printing/application-file.ts'
import { labText } from '../printing/lab-text.ts'
import type { Recording } from '../recording/recording.ts'
import { type Violation, violationsOf } from '../violation.ts'
import { bugReport } from './bug-report.ts'
import { findingOf } from './finding.ts'
import { REPORT_FOLDER, reportFolderOf, writeReportFolder } from './report-folder.ts'
import { applicationCopiesOf, BUG_REPORT_FILE } from './report-text.ts'
import type { ReportedLab } from './reported-lab.ts'

export interface WrittenReport {
  readonly file: string
  /** Whether a file of the report's folder has lost a line to a mask. */
  readonly isMasked: boolean
  readonly labText: string
  readonly project: string
}

export async function writeReport(runFolder: string, recording: Recording, lab: ReportedLab, inherited: Variables): Promise<WrittenReport> {
  const finding = findingOf(lab)
  const project = recording.labDir ?? projectOf(runFolder, recording)
  const appFile = writeApplicationFile(runFolder, recording, lab, inherited)
  const text = labText(lab.script, recording, { check: finding.check, project, appFile }) ?? ''
  const all = distinctViolations(recording.result === null ? [] : violationsOf(recording.result))
  const isOther = (other: Violation): boolean => findingKey(other) !== findingKey(lab.violation) && other.why !== finding.why
  const others = all.filter(isOther)
  const input = { recording, lab, labText: text, hasAppFile: appFile !== undefined, project, inherited, runFolder, others }
  const attached = reportFolderOf(input, finding.check)
  const report = await bugReport(input, finding, attached)
  const folder = folderForReport(runFolder)
  writeReportFolder(join(folder, REPORT_FOLDER), report)
  const file = join(folder, BUG_REPORT_FILE)
  writeFileAtomically(file, report.text)
  recordReport(folder)
  return { file, isMasked: report.files.some(({ isMasked }) => isMasked), labText: text, project }
}

/** Returns the file's path, or undefined if the lab needs none. */
function writeApplicationFile(runFolder: string, recording: Recording, lab: ReportedLab, inherited: Variables): string | undefined {
  if (applicationCopiesOf({ recording }).length === 0) return undefined
  const folder = realpathSync(runFolder)
  const text = applicationFileOf(lab.script.settings, recording.settings, credentialsOfRun(inherited, recording), folder)
  if (text === null) return undefined
  const file = join(folder, APPLICATION_FILE)
  if (!existsSync(file)) writeFileAtomically(file, text, { mode: 0o600 })
  return file
}

/** Returns the folder to which the lab's paths are relative: that of the runs if it holds the user's files, and else the current one. */
function projectOf(runFolder: string, { mode, settings }: Recording): string {
  const base = baseOfRun(realpathSync(runFolder))
  const paths = mode.settings.flatMap(({ name, isPath, defaultValue }) => (isPath && settings[name] !== defaultValue ? settings[name] : []))
  const files = [mode.source?.path, ...paths].filter((path) => path !== undefined)
  return base !== null && files.some((path) => isInside(base, path)) ? base : process.cwd()
}
