/** The part of a bug report that says how to repeat the failure, and what its folder has. */

import { alignColumns } from '../../../util/aligned-columns.ts'
import { shellQuote } from '../../../util/io/command-hint.ts'
import { REPORT_FOLDER, type ReportFolder } from './report-folder.ts'
import { filledLines, type Section } from './report-section.ts'
import { type BugReportInput, type Mask, maskedLines } from './report-text.ts'

const NAMES_WIDTH = 120
const GET_SPLITBRAIN =
  "Splitbrain is not in npm's registry: ask the sender of this report for the address of its repository. In a clone of that, run `npm ci`, and then write `node CLONE/bin/splitbrain.js` for `splitbrain`."
const ABOUT_LAB =
  'In the lab, `n1` is a node, `c1` a client, `l1` a client of the `load`, and `rest` the other nodes. `as=` names the client that sends a request, and `via=` the node that it asks. A `*` accepts any answer; the checks at the end decide.'
const NEEDS_MASKED_LINES =
  'The folder needs the masked lines: without them, the lab may fail for another reason. Write them again with passwords of your own. In the service file, `{password}` gives a new one for each run, which programs get as `SPLITBRAIN_PASSWORD`.'

export function commandSection({ recording, lab }: BugReportInput, attached: ReportFolder | null, mask: Mask): Section {
  const command = `splitbrain run ${shellQuote(attached?.labFile ?? lab.file)}${lab.flags}`
  const folder = `the folder \`${REPORT_FOLDER}\`, which comes with this text`
  const sentences = [
    attached === null
      ? `Copy the lab \`${lab.file}\` from ${folder}, to the project's folder, and run this command there.`
      : `Install the server, Node and Splitbrain, and run these commands in ${folder}. That has the lab and the service file.`,
    `A run takes about ${Math.ceil(lab.result.ms / 1000)} s, and exits with 1 if it finds a failure, or with 3 if a program is missing.`,
    ...(attached === null ? [] : [GET_SPLITBRAIN]),
  ]
  const origin = lab.isShrunk ? 'was shrunk from a longer run' : 'has the commands of one run'
  const lines = [
    [...(attached?.setup ?? []), command].join(' && '),
    ...(recording.reproduce === null ? [] : [`# The lab ${origin} of: ${recording.reproduce}`]),
  ]
  return {
    heading: 'How to repeat it',
    about: filledLines(sentences).join('\n'),
    lines: maskedLines([...(attached?.install ?? []), ...lines], mask),
    language: 'sh',
    keepsEnd: true,
  }
}

/** `labText` must be masked. */
export function labSection(labText: string): Section {
  return { about: ABOUT_LAB, lines: labText.trimEnd().split('\n'), language: 'markdown' }
}

/** A file with a note has its own line. The others share lines. */
export function filesSection(files: ReportFolder['files'], leftOut: ReportFolder['leftOut'], mask: Mask): Section {
  const rows = [
    ...files.flatMap(({ path, note }) => (note === undefined ? [] : [[path, note]])),
    ...leftOut.map(({ path, why }) => [path, `not included: ${why}`]),
  ]
  const names = files.flatMap(({ path, note }) => (note === undefined ? path : []))
  return {
    heading: 'The folder',
    ...(files.some(({ isMasked }) => isMasked) && { about: NEEDS_MASKED_LINES }),
    lines: maskedLines([...alignColumns(rows, () => false), ...filledLines(names, NAMES_WIDTH, '  ')], mask),
  }
}
