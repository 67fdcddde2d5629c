/** Syntax and help of `help`, `learn`, `play`, `save`, `run` and `quit`. */
import type { ArgumentCursor } from '../parser/argument-cursor.ts'
import { type CommandDefinition, inGroup, plainCommand } from './command-definition.ts'

export const sessionCommands: readonly CommandDefinition[] = inGroup('lab', [
  {
    name: 'help',
    effect: 'session',
    usage: ['help [TOPIC]'],
    help: 'lists the commands, or explains one command, group of commands, setting or word',
    examples: ['help', 'help kill', 'help network'],
    args: [{ kind: 'topic', optional: true }],
    parse: (cursor) => ({ name: 'help', topic: remainingWords(cursor, 'a topic') }),
  },
  {
    name: 'learn',
    effect: 'session',
    usage: ['learn [WEEK | THEME]'],
    help: 'lists the lessons of a week or a theme, your progress, and the next lesson',
    examples: ['learn', 'learn 5', 'learn network'],
    args: [{ kind: 'word', optional: true }],
    parse: (cursor) => ({ name: 'learn', theme: remainingWords(cursor, 'a theme') }),
  },
  {
    name: 'play',
    effect: 'session',
    takesTime: true,
    usage: ['play LESSON'],
    help: 'starts a lesson on a new cluster; the current cluster stops',
    examples: ['play election/first-leader'],
    args: [{ kind: 'file' }],
    parse: (cursor) => ({ name: 'play', lesson: cursor.word('a file') }),
  },
  {
    name: 'save',
    effect: 'session',
    isHostWork: true,
    usage: ['save FILE [force]'],
    help: 'writes what you typed as a lab file; add the word "force" to overwrite an existing file',
    examples: ['save mine.md'],
    args: [{ kind: 'file' }, { kind: 'word', choices: ['force'], optional: true }],
    parse: (cursor) => ({ name: 'save', file: cursor.word('a file'), force: cursor.takeWord('force') }),
  },
  {
    name: 'run',
    effect: 'session',
    takesTime: true,
    isHostWork: true,
    usage: ['run FILE'],
    help: 'runs the commands of a lab file in this session',
    examples: ['run smoke'],
    args: [{ kind: 'file' }],
    parse: (cursor) => ({ name: 'run', file: cursor.word('a file') }),
  },
  plainCommand('quit', { effect: 'session', takesTime: true }, 'stops the cluster and quits'),
])

function remainingWords(cursor: ArgumentCursor, what: string): string | null {
  const words: string[] = []
  while (!cursor.atEnd) words.push(cursor.word(what))
  return words.length === 0 ? null : words.join(' ')
}
