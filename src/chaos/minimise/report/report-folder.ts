/** Makes the folder beside a bug report, in which a maintainer runs the lab: it has the service file and the files that this names. */

import { mkdirSync, renameSync, rmSync, statSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { parseDocument, visit } from 'yaml'
import { filesNamedBy, foldersOfSharedPrograms, type LeftOutFile, type NamedFile, type NamedFiles } from '../../../drivers/named-files.ts'
import { addNamedFiles } from '../../../drivers/run-credentials.ts'
import { printCommand } from '../../../language/command-parts.ts'
import { readTextFile } from '../../../runner/text-file.ts'
import type { Credentials } from '../../../secrets/credentials.ts'
import { attempt } from '../../../util/attempt.ts'
import { writeFileAtomically } from '../../../util/io/atomic-write.ts'
import { EnvironmentFailure, systemReasonOf } from '../../../util/io/environment-errors.ts'
import { isInside } from '../../../util/io/path-containment.ts'
import { textsIn } from '../../../util/json-path.ts'
import { APPLICATION_FILE } from '../printing/application-file.ts'
import { labText } from '../printing/lab-text.ts'
import { manifestOf } from './client-libraries.ts'
import { type BugReportInput, credentialsOfReport, withoutPaths } from './report-text.ts'

export const REPORT_FOLDER = 'bug-report'
const MANIFEST = 'package.json'

/** A file of the report's folder, to which `path` is relative. */
interface ReportFile {
  readonly path: string
  readonly content: string | Buffer
  readonly isExecutable?: boolean
  readonly isMasked?: boolean
  /** What the reader must know about it. */
  readonly note?: string | undefined
}

export interface ReportFolder {
  readonly files: readonly ReportFile[]
  readonly leftOut: readonly LeftOutFile[]
  /** The commands that must run before the lab. */
  readonly setup: readonly string[]
  /** The commands that install the servers. */
  readonly install: readonly string[]
  readonly labFile: string
  readonly labText: string
  /** The run's credentials, and those found in the copied files, which a log may repeat. */
  readonly credentials: Credentials
}

/** Returns null unless the lab runs a service file that can still be read. */
export function reportFolderOf(input: BugReportInput, check: string): ReportFolder | null {
  const { recording, lab, project } = input
  const source = recording.mode.driver === 'service' ? recording.mode.source : undefined
  const yaml = source && attempt(() => readTextFile(source.path))
  const service = yaml === undefined ? undefined : attempt(() => withoutComments(yaml))
  if (source === undefined || service === undefined) return null
  const serviceDir = dirname(source.path)
  // The programs of `exec` run in the lab's folder.
  const shellLines = lab.script.steps.flatMap(({ command }) => (command.name === 'exec' ? printCommand(command) : []))
  const ofExec = shellLines.length === 0 ? [] : [{ dir: project, texts: shellLines }]
  const folders = [serviceDir, ...ofExec.map(({ dir }) => dir)]
  const ofProject = folders.some((folder) => isInside(project, folder)) ? [project] : []
  const roots = [...ofProject, ...folders, ...foldersOfSharedPrograms(serviceDir, textsIn(service.values))]
  const credentials = credentialsOfReport(input)
  const { files, leftOut } = withoutUnmaskable(filesNamedBy(source.path, textsIn(service.values), roots, ofExec), credentials)
  const root = [...folders, ...files.map(({ path }) => path)].reduce(commonFolder)
  const masked = (path: string, text: string, shown: string): ReportFile & { readonly content: string } => {
    const content = withoutPaths(shown, { [root]: relative(serviceDir, root) || '.' })
    const original = new Set(text.split('\n'))
    const lines = shown.split('\n').flatMap((line, at) => (original.has(line) ? [] : at + 1))
    return { path: relative(root, path), content, ...(lines.length > 0 && { isMasked: true, note: `masked lines: ${lines.join(', ')}` }) }
  }
  const copyOf = ({ path, bytes, text }: NamedFile): ReportFile => ({
    ...(text === null
      ? { path: relative(root, path), content: bytes, note: 'binary, and not masked' }
      : masked(path, text, credentials.maskFile(text))),
    isExecutable: (statSync(path).mode & 0o100) !== 0,
  })
  const labDir = ofExec[0]?.dir ?? root
  const appFile = input.hasAppFile === true ? join(labDir, APPLICATION_FILE) : undefined
  const withheld = appFile === undefined ? [] : [{ path: appFile, why: 'it describes the application, and may hold secrets' }]
  const text = labText(lab.script, recording, { check, project: labDir, appFile }) ?? ''
  const ofLab = masked(join(labDir, lab.file), text, credentials.maskFile(text))
  const maskedService = withoutComments(service.text, (value) => credentials.maskFile(value))
  const ofService = masked(source.path, service.text, credentials.mask(maskedService.text))
  const manifest = manifestOf(files)
  const own = [ofLab, ofService, ...(manifest === null ? [] : [{ path: MANIFEST, content: manifest.text }])]
  return {
    files: [...own, ...files.map(copyOf).filter(({ path }) => !own.some((other) => other.path === path))],
    leftOut: [...withheld, ...leftOut].map(({ path, why }) => ({ path: relative(root, path), why })),
    setup: manifest?.hasDependencies === true ? ['npm install'] : [],
    install: installCommandsIn(service.values),
    labFile: ofLab.path,
    labText: ofLab.content,
    credentials,
  }
}

/** Leaves out each binary file that has a credential. The files are searched as they are copied, since one may have changed meanwhile. */
export function withoutUnmaskable(named: NamedFiles, credentials: Credentials): Omit<NamedFiles, 'envFiles'> {
  const { files, leftOut } = named
  addNamedFiles(credentials, named)
  const hasCredential = (text: string): boolean => credentials.mask(text) !== text
  const unmaskable = files.filter(({ text, bytes }) => text === null && hasCredential(bytes.toString('latin1')))
  return {
    files: files.filter((file) => !unmaskable.includes(file)),
    leftOut: [
      ...leftOut,
      ...[...credentials.unreadFiles].map(([path, why]) => ({ path, why: `${why}, so its values are not masked` })),
      ...unmaskable.map(({ path }) => ({ path, why: 'it is binary, and holds a credential' })),
    ],
  }
}

function installCommandsIn(values: unknown): string[] {
  const { install, roles = {} } = Object(values)
  return [...new Set(textsIn([install, ...Object.values(roles).map((role) => Object(role).install)]))]
}

function commonFolder(folder: string, path: string): string {
  return isInside(folder, path) ? folder : commonFolder(dirname(folder), path)
}

/** Only the values of a service file are searched for credentials, so a password in a comment would have no mask. `edit` changes each value. */
function withoutComments(yaml: string, edit = (value: string) => value): { readonly text: string; readonly values: unknown } {
  // The failsafe schema keeps a value such as `007` as it is written.
  const document = parseDocument(yaml, { schema: 'failsafe' })
  const noComments = { comment: null, commentBefore: null }
  Object.assign(document, noComments)
  visit(document, { Node: (_key, node) => void Object.assign(node, noComments) })
  visit(document, { Scalar: (_key, scalar) => void Object.assign(scalar, { value: edit(String(scalar.value ?? '')) }) })
  return { text: document.toString({ lineWidth: 0, doubleQuotedAsJSON: true }), values: document.toJS() }
}

/** Replaces the folder of an earlier shrinking, once the new one is complete. */
export function writeReportFolder(folder: string, { files }: Pick<ReportFolder, 'files'>): void {
  const draft = `${folder}.${process.pid}.part`
  try {
    for (const { path, content, isExecutable } of files) {
      mkdirSync(dirname(join(draft, path)), { recursive: true })
      writeFileAtomically(join(draft, path), content, { mode: isExecutable === true ? 0o777 : 0o666 })
    }
    rmSync(folder, { recursive: true, force: true })
    if (files.length > 0) renameSync(draft, folder)
  } catch (cause) {
    rmSync(draft, { recursive: true, force: true })
    throw new EnvironmentFailure(`${folder} cannot be written: ${systemReasonOf(cause)}`, cause)
  }
}
