/** Syntax and help of `disk`. */
import type { DiskChange } from '../command-ast.ts'
import type { CommandEffect } from '../command-effect.ts'
import type { ArgumentCursor } from '../parser/argument-cursor.ts'
import { reject, rejectIfUnavailable } from '../parser/parse-errors.ts'
import type { CommandEntry, CommandForm } from './command-definition.ts'
import { faultRefusal } from './refused-faults.ts'
import { optionsBesidesTimeLimit } from './time-limit-syntax.ts'

const WORDS_OF_ALL_MODES = ['full', 'fail', 'flip', 'truncate', 'snapshot', 'restore', 'files', 'ok'] as const
const DISK_WORDS = [...WORDS_OF_ALL_MODES, 'sync'] as const
/** Maps disk faults that users may try, but that `disk` does not have, to the command to suggest instead. */
const REDIRECTS = new Map<string, (nodes: string) => string>([
  ['slow', (nodes) => `disk ${nodes} slow=200ms`],
  ['torn', (nodes) => `powercut ${nodes} torn`],
  ['wipe', (nodes) => `wipe ${nodes}`],
])
/** The forms that are no fault. */
const OTHER_EFFECTS: Partial<Record<DiskChange['kind'], CommandEffect>> = {
  ok: 'repair',
  files: 'look',
  snapshot: 'action',
  sync: 'action',
}
const MAX_PATTERN_LENGTH = 1_024

export const diskCommand: CommandEntry = {
  name: 'disk',
  effect: 'fault',
  endedBy: ['disk'],
  usage: [
    'disk S slow=200ms',
    'disk S full',
    'disk S fail',
    'disk S flip [file=F] [byte=N]',
    'disk S truncate [file=F] [bytes=N|to=N]',
    'disk S snapshot',
    'disk S restore [file=F]',
    'disk S files [file=F]',
    'disk S sync',
    'disk S ok',
  ],
  help: `makes disks slow, full or failing (the argument "ok" ends this), or damages a stopped node's files`,
  terms: {
    flip: 'flips one bit in a file',
    truncate: 'cuts off the end of a file',
    snapshot: 'saves a copy of the files',
    restore: 'puts the saved copy back',
    files: 'lists the files',
    sync: 'writes the files of a real server to the disk, so that a power cut loses only later writes',
  },
  examples: ['disk leader slow=200ms', 'disk n2 full', 'disk n2 ok', 'disk n2 truncate bytes=10'],
  args: [{ kind: 'nodes' }, { kind: 'word', choices: DISK_WORDS, optional: true }],
  options: [
    { name: 'slow', kind: 'duration', max: 60_000, help: 'every disk sync takes this much longer' },
    {
      name: 'file',
      kind: 'text',
      help: 'a path in the data folder, where * matches any text; the default is the log (for restore: all files)',
    },
    { name: 'byte', kind: 'count', min: 0, help: 'the offset of the byte to flip a bit in; random by default' },
    { name: 'bytes', kind: 'count', min: 1, help: 'how many written bytes "truncate" cuts off the end of the file; 1 to 256 by default' },
    { name: 'to', kind: 'count', min: 0, help: 'the length of the file after truncate; an alternative to bytes=' },
  ],
  parse: parseDisk,
}

function parseDisk(cursor: ArgumentCursor): CommandForm {
  const nodes = cursor.nodes([...DISK_WORDS, ...REDIRECTS.keys()])
  const { column } = cursor
  for (const [word, instead] of REDIRECTS)
    if (cursor.takeWord(word)) reject(`disk has no fault "${word}"; type: ${instead(nodes.text)}`, column)
  const change = readChange(cursor)
  rejectIfUnavailable(faultRefusal(cursor.context.mode, `disk ${change.kind}`), column)
  const unused = optionsBesidesTimeLimit(cursor).find((name) => name !== change.kind && !(name in change))
  if (unused !== undefined) reject(`disk ${change.kind} has no option ${unused}=`, column)
  return { name: 'disk', nodes, change, effect: OTHER_EFFECTS[change.kind] ?? 'fault' }
}

function readChange(cursor: ArgumentCursor): DiskChange {
  const slow = cursor.number('slow')
  if (slow !== undefined) return { kind: 'slow', ms: slow }
  const file = cursor.text('file') ?? null
  if (file === '' || (file ?? '').length > MAX_PATTERN_LENGTH) reject(`file= takes 1 to ${MAX_PATTERN_LENGTH} characters`, cursor.column)
  const kind = cursor.takeWord('sync') ? 'sync' : cursor.oneOf(WORDS_OF_ALL_MODES)
  if (kind === 'flip') return { kind, file, byte: cursor.number('byte') ?? null }
  const [bytes = null, to = null] = [cursor.number('bytes'), cursor.number('to')]
  if (bytes !== null && to !== null) reject('give bytes= or to=, not both', cursor.column)
  if (kind === 'truncate') return { kind, file, bytes, to }
  return kind === 'restore' || kind === 'files' ? { kind, file } : { kind }
}
