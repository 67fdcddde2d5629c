/** The kinds of file that commands write, and how a file of each kind begins, in this release and in all earlier ones. */

export interface OutputKind {
  /** With its article, for messages. */
  readonly name: string
  /** Whether a file that begins with this text is an earlier output. Only the beginning counts, since a killed writer leaves no end. */
  recognises(beginning: string): boolean
}

/** Any key may come first, because a tool such as `jq --sort-keys` may have reformatted the file. */
function isObjectWith(keys: readonly string[], text: string): boolean {
  const indent = /^\{(\s*)"/.exec(text)?.[1]
  return (
    indent !== undefined &&
    keys.every((key) => text.startsWith(`{${indent}"${key}":`) || new RegExp(`,${indent || ' ?'}"${key}":`).test(text))
  )
}

/** Skips blank lines and comments. */
function firstStatement(text: string): string {
  return text.split('\n').find((line) => !/^\s*(?:#|$)/.test(line)) ?? ''
}

const PAGE_BEGINNING =
  '<!doctype html>\n<html lang="en"><head><meta charset="utf-8"/><meta name="viewport" content="width=device-width, initial-scale=1"/><meta name="color-scheme" content="light dark"/>\n<title>'

export const outputKinds = {
  /** Of `run`, `join` or `sim`. */
  json: {
    name: 'a JSON result of Splitbrain',
    recognises: (text) => isObjectWith(['format', 'exitCode'], text) || isObjectWith(['kind', 'mode', 'bug', 'seeds'], text),
  },
  junit: { name: 'a JUnit report of Splitbrain', recognises: (text) => /^<\?xml [^>]*>\s*<testsuites name="splitbrain"/.test(text) },
  page: { name: 'an HTML report of Splitbrain', recognises: (text) => text.startsWith(PAGE_BEGINNING) },
  schedule: { name: 'a schedule', recognises: (text) => /^splitbrain schedule \d/.test(firstStatement(text)) },
  shiviz: { name: 'a ShiViz log', recognises: (text) => text.startsWith('(?<host>') },
  /** A table of marks is continued and never replaced. Its parser refuses any other file, and names the columns that are missing. */
  marks: { name: 'a table of marks', recognises: () => true },
  gradescope: {
    name: 'a result for Gradescope',
    recognises: (text) => ['score', 'tests', 'stdout_visibility'].some((key) => isObjectWith([key], text)),
  },
  classroom50: { name: 'a result for Classroom 50', recognises: (text) => /"schema":\s*"classroom50\/result\//.test(text) },
  releaseBody: { name: 'a release text for Classroom 50', recognises: (text) => /^ {4}marked by Splitbrain /m.test(text) },
  folder: { name: 'a folder', recognises: () => false },
  /** The marker file of its folder tells that a simulation wrote it. */
  savedRun: { name: 'a file of a saved run', recognises: () => true },
  /** For a file that the user has asked to replace, with the word `force`. */
  forced: { name: 'any file', recognises: () => true },
} as const satisfies Record<string, OutputKind>
