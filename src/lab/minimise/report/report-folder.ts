/** Makes the folder beside a bug report, in which a maintainer runs the lab: it has the service file and the files that this names. */

import { mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { parseDocument, visit } from 'yaml'
import { addEnvFiles } from '../../../drivers/run-credentials.ts'
import type { Credentials } from '../../../protocol/application/credentials.ts'
import type { FileSyntax } from '../../../protocol/application/file-credentials.ts'
import { textsIn } from '../../../protocol/application/json-path.ts'
import { attempt } from '../../../util/attempt.ts'
import { EnvironmentFailure, systemReasonOf } from '../../../util/io/environment-errors.ts'
import { readTextFile } from '../../suites/encoding-aware-file.ts'
import { SHRUNK_LAB_FILE } from '../../suites/lab-folder.ts'
import { isInside, labText } from '../printing/lab-text.ts'
import { manifestOf } from './client-libraries.ts'
import { filesNamedBy, isProgram, type LeftOutFile, type NamedFile, type NamedFiles } from './named-files.ts'
import { type BugReportInput, credentialsOfReport, withoutPaths } from './report-text.ts'

export const REPORT_FOLDER = 'bug-report'
const MANIFEST = 'package.json'

/** A file of the report's folder, to which `path` is relative. */
interface ReportFile {
  readonly path: string
  readonly content: string | Buffer
  readonly isExecutable?: boolean
  /** What the reader must know about it. */
  readonly note?: string | undefined
}

export interface ReportFolder {
  readonly files: readonly ReportFile[]
  readonly leftOut: readonly LeftOutFile[]
  /** The commands that must run before the lab. */
  readonly setup: readonly string[]
  readonly labText: string
  readonly serviceText: string
  /** The run's credentials, and those found in the copied files, which a log may repeat. */
  readonly credentials: Credentials
}

/** Returns null unless the lab runs a service file that can still be read. */
export function reportFolderOf(input: BugReportInput, check: string): ReportFolder | null {
  const { recording, lab, project } = input
  const serviceFile = recording.mode.driver === 'service' ? recording.mode.source?.path : undefined
  const service = serviceFile === undefined ? undefined : attempt(() => withoutComments(readTextFile(serviceFile).text))
  if (serviceFile === undefined || service === undefined) return null
  const serviceDir = dirname(serviceFile)
  const named = filesNamedBy(serviceFile, textsIn(service.values), isInside(project, serviceDir) ? [project] : [serviceDir])
  const credentials = credentialsOfReport(input)
  const { files, leftOut } = withoutUnmaskable(named, credentials)
  const root = files.reduce((folder, { path }) => commonFolder(folder, path), serviceDir)
  const masked = (path: string, text: string): ReportFile & { readonly content: string } => {
    const shown = credentials.mask(text)
    const content = withoutPaths(shown, { [root]: relative(serviceDir, root) || '.' })
    return { path: relative(root, path), content, note: shown === text ? undefined : 'SECRET replaces what looked like a credential' }
  }
  const copyOf = ({ path, bytes, text }: NamedFile): ReportFile => ({
    ...(text === null ? { path: relative(root, path), content: bytes, note: 'binary, and not masked' } : masked(path, text)),
    isExecutable: (statSync(path).mode & 0o100) !== 0,
  })
  const text = labText(lab.failing.script, recording, { check, project: root }) ?? ''
  const [ofLab, ofService] = [masked(join(root, SHRUNK_LAB_FILE), text), masked(serviceFile, service.text)]
  const manifest = manifestOf(files)
  const own = [ofLab, ofService, ...(manifest === null ? [] : [{ path: MANIFEST, content: manifest.text }])]
  return {
    files: [...own, ...files.map(copyOf).filter(({ path }) => !own.some((other) => other.path === path))],
    leftOut: leftOut.map(({ path, why }) => ({ path: relative(root, path), why })),
    setup: manifest?.hasDependencies === true ? ['npm install'] : [],
    labText: ofLab.content,
    serviceText: ofService.content,
    credentials,
  }
}

/** Adds the credentials of the text files and `.env` files, and then leaves out each binary file that has one. */
export function withoutUnmaskable({ files, leftOut, envFiles }: NamedFiles, credentials: Credentials): Omit<NamedFiles, 'envFiles'> {
  addEnvFiles(credentials, envFiles)
  for (const { path, text } of files) if (text !== null) credentials.addFromFile(text, syntaxOf(path, text))
  const hasCredential = (text: string): boolean => credentials.mask(text) !== text
  const unmaskable = files.filter(({ text, bytes }) => text === null && hasCredential(bytes.toString('latin1')))
  return {
    files: files.filter((file) => !unmaskable.includes(file)),
    leftOut: [...leftOut, ...unmaskable.map(({ path }) => ({ path, why: 'it is binary, and holds a credential' }))],
  }
}

function syntaxOf(path: string, text: string): FileSyntax {
  if (path.endsWith('.sh') || /^#!.{0,80}\b(?:ba|da|z)?sh\b/.test(text)) return 'shell'
  return isProgram(path) || text.startsWith('#!') ? 'program' : 'configuration'
}

function commonFolder(folder: string, path: string): string {
  return isInside(folder, path) ? folder : commonFolder(dirname(folder), path)
}

/** Only the values of a service file are searched for credentials, so a password in a comment would have no mask. */
function withoutComments(yaml: string): { readonly text: string; readonly values: unknown } {
  // The failsafe schema keeps a value such as `007` as it is written.
  const document = parseDocument(yaml, { schema: 'failsafe' })
  const noComments = { comment: null, commentBefore: null }
  Object.assign(document, noComments)
  visit(document, { Node: (_key, node) => void Object.assign(node, noComments) })
  return { text: document.toString({ lineWidth: 0, doubleQuotedAsJSON: true }), values: document.toJS() }
}

/** Replaces the folder of an earlier shrinking. */
export function writeReportFolder(folder: string, { files }: ReportFolder): void {
  try {
    rmSync(folder, { recursive: true, force: true })
    for (const { path, content, isExecutable } of files) {
      mkdirSync(dirname(join(folder, path)), { recursive: true })
      writeFileSync(join(folder, path), content, { mode: isExecutable === true ? 0o777 : 0o666 })
    }
  } catch (cause) {
    throw new EnvironmentFailure(`${folder} cannot be written: ${systemReasonOf(cause)}`, cause)
  }
}
