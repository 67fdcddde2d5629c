/** The kinds of file that commands write, and how a file of each kind begins, in this release and in all earlier ones. */
import { jsonMembersOf } from '../json-members.ts'

export interface OutputKind {
  /** With its article, for messages. */
  readonly name: string
  /** Whether a file that begins with this text is an earlier output. Only the beginning counts, since a killed writer leaves no end. */
  recognises(beginning: string): boolean
}

/**
 * Whether the text is a JSON object whose values for these keys match. The keys may have any order, because a tool such as `jq --sort-keys`
 * may have reformatted the file. So choose keys that precede the long lists both as we write them and when sorted.
 */
function isObjectWith(patterns: Readonly<Record<string, RegExp>>, text: string): boolean {
  const members = jsonMembersOf(text)
  return Object.entries(patterns).every(([key, pattern]) => pattern.test(members.get(key) ?? ''))
}

const [COUNT, STRING] = [/^\d+$/, /^"/]

/** Skips blank lines and comments. */
function firstStatement(text: string): string {
  return text.split('\n').find((line) => !/^\s*(?:#|$)/.test(line)) ?? ''
}

const PAGE_BEGINNING =
  '<!doctype html>\n<html lang="en"><head><meta charset="utf-8"/><meta name="viewport" content="width=device-width, initial-scale=1"/><meta name="color-scheme" content="light dark"/>\n<title>'

export const BROWSER_LAB_BEGINNING =
  '<!doctype html>\n<html lang="en"><head><meta charset="utf-8"/><meta name="generator" content="splitbrain page"/>'

/** Other tools write the same first line. Our logs differ in that each event ends with its name, such as `(n1:42)`. */
const SHIVIZ_BEGINNING = /^\(\?<host>.*\n\n(?:$|(\S+) \{.*\}\n.* \(\1(?:\/\d+)?:\d+\)\n)/

const TOTALS_HEADER =
  /^(?:student,total,(?:.*,)?note|Identifier,Full name,Grade,Last modified \(grade\)|Student,ID,SIS User ID,SIS Login ID,Section,Splitbrain),*$/

/** Returns the header of a CSV file with commas, and without the quotes and the `sep=` line that a spreadsheet may add. */
function plainHeaderOf(text: string): string {
  const [first = '', second = ''] = text
    .replaceAll('"', '')
    .replace(/[;\t]/g, ',')
    .split(/[\r\n]/, 2)
  return first.startsWith('sep=') ? second : first
}

export const outputKinds = {
  /** Of `run`, `join` or `sim`. */
  json: {
    name: 'a JSON result of Splitbrain',
    recognises: (text) =>
      isObjectWith({ format: COUNT, exitCode: COUNT, node: STRING }, text) ||
      isObjectWith({ kind: /^"sim"$/, mode: STRING, bug: STRING, seeds: STRING, done: COUNT }, text) ||
      isObjectWith({ kind: /^"explore"$/, mode: STRING, bug: STRING, complete: /^(?:true|false)$/ }, text),
  },
  junit: { name: 'a JUnit report of Splitbrain', recognises: (text) => /^<\?xml [^>]*>\s*<testsuites name="splitbrain"/.test(text) },
  page: { name: 'an HTML report of Splitbrain', recognises: (text) => text.startsWith(PAGE_BEGINNING) },
  browserLab: { name: 'a page of Splitbrain', recognises: (text) => text.startsWith(BROWSER_LAB_BEGINNING) },
  schedule: { name: 'a schedule', recognises: (text) => /^splitbrain schedule \d+\s*$/.test(firstStatement(text)) },
  shiviz: { name: 'a ShiViz log of Splitbrain', recognises: (text) => SHIVIZ_BEGINNING.test(text) },
  /** A table of marks is continued and never replaced. Its parser refuses any other file, and names the columns that are missing. */
  marks: { name: 'a table of marks', recognises: () => true },
  /** A column behind `note` is the teacher's, and must not be lost. */
  totals: {
    name: 'a table of totals',
    recognises: (text) => TOTALS_HEADER.test(plainHeaderOf(text)),
  },
  /** `extra_data.not_marked` is our own field. The placeholder that `run_autograder` writes before it starts `mark` has it too. */
  gradescope: {
    name: 'a result of Splitbrain for Gradescope',
    recognises: (text) => isObjectWith({ output: STRING, extra_data: /[{,]"not_marked":(?:true|false)/ }, text),
  },
  classroom50: {
    name: 'a result for Classroom 50',
    recognises: (text) => isObjectWith({ schema: /^"classroom50\/result\//, datetime: STRING, 'max-score': /^\d/ }, text),
  },
  /** The whole text is indented, and its last line is the signature. */
  releaseBody: {
    name: 'a release text for Classroom 50',
    recognises: (text) => /^ {4}marked by Splitbrain \S+$/.test(text.trimEnd().split('\n').at(-1) ?? '') && !/^ {0,3}\S/m.test(text),
  },
  folder: { name: 'a folder', recognises: () => false },
  /** The marker file of its folder tells that a simulation wrote it. */
  savedRun: { name: 'a file of a saved run', recognises: () => true },
  /** For a file that the user has asked to replace, with the word `force`. */
  forced: { name: 'any file', recognises: () => true },
} as const satisfies Record<string, OutputKind>
