/**
 * Parses and writes transcripts: text files with comments, commands and, after a line of dashes, the expected output. See README.md.
 *
 *     # Two of three disks have it: that is a majority.
 *     put city Oslo
 *     ----
 *     c1 hears ok
 */

export interface Stanza {
  /** The comments and blank lines before the first command, verbatim. */
  readonly before: readonly string[]
  readonly commands: readonly { readonly text: string; readonly line: number }[]
  readonly expected: readonly string[]
}

const DASHES = '----'

/** Parses a transcript into stanzas (commands with their expected output). No line is lost, so `writeTranscript` reproduces the text. */
export function readTranscript(text: string): readonly Stanza[] {
  const lines = text.split('\n')
  const stanzas: Stanza[] = []
  for (let at = 0; at < lines.length;) {
    const before: string[] = []
    while (at < lines.length && isCommentOrBlank(lines[at] ?? '')) before.push(lines[at++] ?? '')
    const commands: { text: string; line: number }[] = []
    for (; at < lines.length && lines[at]?.trim() !== DASHES && lines[at]?.trim() !== ''; at++)
      commands.push({ text: lines[at]?.trim() ?? '', line: at + 1 })
    const expected: string[] = []
    if (lines[at]?.trim() === DASHES) {
      for (at++; at < lines.length && lines[at]?.trim() !== ''; at++) expected.push(lines[at]?.trimEnd() ?? '')
    }
    stanzas.push({ before, commands, expected })
  }
  return stanzas
}

export function writeTranscript(stanzas: readonly Stanza[]): string {
  const lines = stanzas.flatMap(({ before, commands, expected }) => [
    ...before,
    ...commands.map(({ text }) => text),
    ...(commands.length === 0 ? [] : [DASHES, ...expected]),
  ])
  return `${lines.join('\n').trimEnd()}\n`
}

function isCommentOrBlank(line: string): boolean {
  return line.trim() === '' || line.startsWith('#')
}
