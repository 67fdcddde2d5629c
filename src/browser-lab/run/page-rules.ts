/** Decides which modes and commands the page runs. It applies to typed lines, to links, and to the labs that a page is made of. */

import type { ParsedCommand } from '../../language/command-ast.ts'
import type { Offers } from '../../language/offers.ts'
import { findModeEntry } from '../../modes/mode-table.ts'
import { lessonNames } from '../../runner/lesson-index.ts'
import { LIMITS, Refused, type Setup } from './recording.ts'

/** The options of a mode's commands whose values are paths. */
const FILE_OPTIONS = ['files', 'out']
/** The commands and options that `whyNotCommand` refuses, and the keys that quit or that the browser takes. */
const NOT_OFFERED = new Set([
  'save',
  'exec',
  'run',
  'report',
  'quit',
  'file=',
  ...FILE_OPTIONS.map((name) => `${name}=`),
  'ctrl-d',
  'ctrl-l',
  'ctrl-r',
])
const NO_FILES = 'the page has no files and runs no programs'

/** `name` is the name of a built-in mode, or the path of a user's file. Returns null if the page has the mode. */
export function whyNotMode(name: string): string | null {
  const kind = findModeEntry(name)?.kind
  if (kind === undefined) return `${name} is not a built-in mode, and ${NO_FILES}`
  return kind === 'external' ? `${name} mode runs real programs, which a browser cannot start` : null
}

export function whyNotNodes(nodes: number): string | null {
  return nodes > LIMITS.nodes ? `the page runs at most ${LIMITS.nodes} nodes` : null
}

/** Returns null if the page runs the command. */
export function whyNotCommand(command: ParsedCommand): string | null {
  switch (command.name) {
    case 'at':
    case 'after':
    case 'every':
      return whyNotCommand(command.command)
    case 'save':
      return 'the page has no files. Use "Download as lab"'
    case 'exec':
    case 'run':
    case 'report':
      return `${NO_FILES}, so it has no "${command.name}"`
    case 'play':
    case 'quit':
      return `"${command.name}" works only on a line of its own`
    case 'reset':
      return (command.mode === null ? null : whyNotMode(command.mode)) ?? whyNotNodes(command.nodes ?? 0)
    case 'disk':
      return 'file' in command.change && command.change.file !== null ? 'a command in the page cannot name a file. Leave out file=' : null
    default: {
      const own = 'options' in command ? (command.options?.own ?? {}) : {}
      const option = FILE_OPTIONS.find((name) => name in own)
      return option === undefined ? null : `${NO_FILES}, so it has no ${option}=`
    }
  }
}

export const pageOffers: Offers = (input) => {
  if (/^mode=./.test(input)) return whyNotMode(input.slice('mode='.length)) === null
  if (input.startsWith('play ')) return lessonNames().includes(input.slice('play '.length))
  return !NOT_OFFERED.has(input)
}

/** Throws Refused unless the page has the mode or the lesson. */
export function checkSetup(setup: Setup): void {
  if ('lesson' in setup && !lessonNames().includes(setup.lesson)) throw new Refused(`this page has no lesson ${setup.lesson}`)
  const mode = 'mode' in setup ? setup.mode : setup.inMode
  const why = mode === undefined ? null : whyNotMode(mode)
  if (why !== null) throw new Refused(why)
}
